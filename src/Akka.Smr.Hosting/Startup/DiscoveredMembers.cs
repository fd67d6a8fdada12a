using Akka.Actor;
using Akka.Configuration;
using Akka.Discovery;
using Akka.Event;
using Akka.Smr.Model.Settings;
using static Akka.Discovery.ServiceDiscovery;

namespace Akka.Smr.Hosting.Startup;

/// <summary>
/// Resolves member addresses with Akka.Discovery. The member names must be configured, because nodes that discover different members at
/// different times could bootstrap two groups.
/// </summary>
internal sealed class DiscoveredMembers(ExtendedActorSystem system, string group, ReplicatedActorProxyOptions options)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Address _own = system.Provider.DefaultAddress;
    private readonly TimeSpan _timeout = options.DiscoveryTimeout ?? TimeSpan.FromSeconds(10);
    private readonly string[] _names =
        [.. string.Join(',', options.Members ?? []).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)];

    /// <summary>
    /// Returns the members with their addresses. A member that is not found in time gets its name as its host; when it starts, it finds the
    /// others, which are running by then. Throws a <see cref="ConfigurationException"/> that states the remedy.
    /// </summary>
    /// <param name="nodeName">This node's name; empty to derive it from the host.</param>
    /// <param name="isMember">True if this node may be a member. A proxy needs only one address.</param>
    public async Task<IReadOnlyList<MemberAddress>> Find(string nodeName, bool isMember)
    {
        if (isMember)
            CheckNames();
        var discovery = Discovery.Discovery.Get(system).Default;
        var deadline = system.Scheduler.MonotonicClock + _timeout;
        while (true)
        {
            var found = await Resolve(discovery).ConfigureAwait(false);
            var isLate = system.Scheduler.MonotonicClock >= deadline;
            if (isMember && (isLate || _names.All(name => name == nodeName || found.Any(address => HostMatches(name, address)))))
                return Match(found, nodeName);
            if (!isMember && found.Count > 0)
                return [.. found.Select(address => new MemberAddress(MemberList.NameOf(address), address.ToString()))];
            if (isLate)
            {
                throw new ConfigurationException(
                    $"The replicated actor \"{group}\": Akka.Discovery found no endpoints for \"{options.ServiceName}\" within "
                    + $"{_timeout.TotalSeconds} s. " +
                    "Check akka.discovery.method and its settings, or list the addresses of the members.");
            }

            await Task.Delay(Interval).ConfigureAwait(false);
        }
    }

    private async Task<IReadOnlyList<Address>> Resolve(ServiceDiscovery discovery)
    {
        try
        {
            var resolved = await discovery.Lookup(new Lookup(options.ServiceName!, options.PortName), _timeout).ConfigureAwait(false);
            return [.. resolved.Addresses.Select(AddressOf).Distinct()];
        }
        catch (Exception failed) when (failed is not ConfigurationException)
        {
            system.Log.Warning(failed, "Akka.Discovery could not look up {0}; retrying.", options.ServiceName);
            return [];
        }
    }

    private List<MemberAddress> Match(IReadOnlyList<Address> found, string nodeName)
    {
        var members = new List<MemberAddress>();
        foreach (var name in _names)
        {
            var isSelf = nodeName.Length > 0 ? name == nodeName : HostMatches(name, _own);
            var address = isSelf ? _own : found.FirstOrDefault(address => HostMatches(name, address));
            if (address is null)
                system.Log.Info("The member {0} of the replicated actor {1} has not been discovered yet.", name, group);
            members.Add(new MemberAddress(name, (address ?? _own.WithHost(name)).ToString()));
        }

        return members;
    }

    private void CheckNames()
    {
        if (_names.Length == 0 || _names.Any(name => name.Contains("://", StringComparison.Ordinal)))
        {
            throw new ConfigurationException(
                $"The replicated actor \"{group}\": with ServiceName = \"{options.ServiceName}\" the Members must be names without "
                + $"addresses, as in [\"bank-0\", \"bank-1\", \"bank-2\"]. The service gives their addresses.");
        }
    }

    private Address AddressOf(ResolvedTarget target) =>
        new(_own.Protocol, _own.System, target.Host.ToLowerInvariant(), target.Port ?? _own.Port);

    private static bool HostMatches(string name, Address address) =>
        address.Host is { } host
            && (host.Equals(name, StringComparison.OrdinalIgnoreCase) || host.StartsWith($"{name}.", StringComparison.OrdinalIgnoreCase));
}
