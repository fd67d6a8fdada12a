using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// The replicas on other nodes of a proxy's zone that can serve reads. They are learned from the replicas' descriptions. A replica that
/// fails a read is dropped until it describes itself as healthy again, so no read is spent on finding out whether it is back. Descriptions
/// are requested only while there are reads.
/// </summary>
/// <param name="settings">The group's settings on this node.</param>
/// <param name="describe">Asks the replica at an address for its description.</param>
internal sealed class NearbyReplicas(GroupSettings settings, Action<string> describe)
{
    private const int MaxDoublings = 4;

    // In the order of their first answers, which favours the shortest round trip.
    private readonly List<string> _addresses = [];
    private TimeSpan _probeAt;
    private int _probes;
    private TimeSpan _lagsUntil;
    private int _lags;

    /// <summary>The addresses of the replicas, the preferred one first.</summary>
    public IReadOnlyList<string> Addresses => _addresses;

    /// <summary>Returns the replica for the next read, or null, and requests descriptions if that is due.</summary>
    /// <param name="members">The addresses of all replicas.</param>
    /// <param name="now">The time.</param>
    /// <param name="mayWait">True for a read that the replica may have to hold until it has caught up.</param>
    public string? Choose(IReadOnlyList<string> members, TimeSpan now, bool mayWait = false)
    {
        if (settings.Zone.Length == 0)
            return null;
        while (_addresses.Count > 0 && !members.Contains(_addresses[0]))
            Drop(_addresses[0]);
        if (now >= _probeAt)
        {
            // The replica in use is asked too, because it would keep answering after its removal from the group.
            _probeAt = now + Backoff.Doubled(settings.RetryInterval, _probes);
            _probes = Math.Min(_probes + 1, MaxDoublings);
            foreach (var address in _addresses.Count > 0 ? [_addresses[0]] : members)
                describe(address);
        }

        return _addresses.Count == 0 || (mayWait && now < _lagsUntil) ? null : _addresses[0];
    }

    /// <summary>Handles the description from a replica on another node.</summary>
    public void OnDescribed(string address, ZoneReport? report)
    {
        if (report is not { ServesReads: true } || report.Zone != settings.Zone)
            Drop(address);
        else if (!_addresses.Contains(address))
            _addresses.Add(address);
    }

    /// <summary>Drops a replica that has failed or is unreachable.</summary>
    public void Drop(string address)
    {
        if (_addresses.Remove(address))
            (_probeAt, _probes) = (TimeSpan.Zero, 0);
    }

    /// <summary>
    /// Records that a replica could not catch up in time for a bounded read. It keeps the reads that it can answer at once. The others
    /// bypass it, for longer each time while it keeps lagging.
    /// </summary>
    public void OnLagging(string address, TimeSpan now)
    {
        if (now < _lagsUntil || !_addresses.Contains(address))
            return;
        var isRepeated = _lagsUntil > TimeSpan.Zero && now < _lagsUntil + Backoff.Doubled(settings.RetryInterval, MaxDoublings);
        _lags = isRepeated ? Math.Min(_lags + 1, MaxDoublings) : 0;
        _lagsUntil = now + Backoff.Doubled(2 * settings.RetryInterval, _lags);

        // Another replica in the zone is tried next.
        _addresses.Remove(address);
        _addresses.Add(address);
    }
}

/// <summary>From the long-poll client to its proxy: a nearby replica has not answered a poll.</summary>
internal sealed record NearbyReplicaSilent(string Address) : ILocalMessage;
