using Akka.Actor.Internal;
using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Lets the handlers of timers and effect results throw: many once or twice, and some until an operator retries them. The oracle still
/// expects each to complete exactly once.
/// </summary>
internal sealed class FailingFollowUps(ClientPool clients, string region)
{
    // After this many failures, the product sets the work aside.
    private const int AutomaticAttempts = 7;

    private readonly Dictionary<int, int> _failures = [];

    /// <summary>True if a handler has thrown, and has not been run often enough since to be set aside or to succeed.</summary>
    public bool IsRetrying => _failures.Any(static failure => failure.Key % 5 == 0 && failure.Value < AutomaticAttempts);

    /// <summary>Called by the handler of an append.</summary>
    public void MayThrow(Append append)
    {
        var value = append.Values[0];
        if (value > 0 || !KeepsWork())
            return;
        var count = _failures.GetValueOrDefault(value);
        if (count >= (value % 5 == 0 ? AutomaticAttempts : -value % 3))
            return;
        _failures[value] = count + 1;
        clients.Run.Count("follow-up threw");
        throw new IOException("The connection was reset.");
    }

    /// <summary>Retries all work that is set aside, as an operator does. Returns false if it could not be listed.</summary>
    public async Task<bool> RetrySetAside(Host host)
    {
        var client = host.Smr.Region(region);
        var report = (await client.GetSetAsideWork()).Value;

        // A late result would reach the successor of its aggregate.
        foreach (var work in report?.Work.Where(static work => !work.Name.StartsWith("late:", StringComparison.Ordinal)) ?? [])
        {
            if (await client.RetrySetAsideWork(work.AggregateId, work.Name) is { IsDone: true, Value: true })
                clients.Run.Count("set-aside work retried");
        }

        return report is { UnreachableShards: [] };
    }

    /// <summary>A shard that replicates commands loses work to an exception.</summary>
    private static bool KeepsWork() =>
        AkkaInternals.Current.ActorOf(InternalCurrentActorCellKeeper.Current!) is StateMachineBase machine
        && new StateMachineApi(machine) is { ReplicatesDecisions: true };
}
