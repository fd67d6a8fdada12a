using Akka.Coordination;
using Akka.Smr.Coordination.Leases;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Locks;

/// <summary>Takes a lock through Akka's <see cref="Lease"/>, as a cluster singleton does.</summary>
internal static class AkkaLeases
{
    public const string Settings = $$"""
        {{SmrLease.ConfigPath}} {
          lease-class = "Akka.Smr.Coordination.Leases.SmrLease, Akka.Smr.Coordination"
          heartbeat-timeout = 2200 ms
          time-to-stop = 200 ms
          heartbeat-interval = 1 s
          lease-operation-timeout = 4 s
        }
        """;

    /// <summary>Tries once, as a new owner. Returns null if the lease is taken, or the outcome is unknown.</summary>
    public static async Task<AcquiredLock?> Acquire(ClientPool clients, Host host, string name)
    {
        var owner = $"{host}-{clients.NextValue()}";
        var lease = (SmrLease)LeaseProvider.Get(host.System).GetLease(name, SmrLease.ConfigPath, owner);
        if (!await Try(lease.Acquire(OnLost)) || lease.FencingToken is not { } token)
            return null;
        clients.Run.Count("Akka lease acquired");
        return new AcquiredLock(token, lease.CheckLease, () => new ValueTask(Try(lease.Release())));

        void OnLost(Exception cause)
        {
            clients.Run.Count("Akka lease lost");
            if (lease.CheckLease())
                clients.Run.Fail(Violations.Coordination, $"{owner} still holds its lease after this: {cause.Message}");
        }
    }

    private static async Task<bool> Try(Task<bool> call)
    {
        try
        {
            return await call;
        }
        catch (LeaseException)
        {
            return false;
        }
    }
}
