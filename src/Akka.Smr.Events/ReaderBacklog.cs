using System.Collections.Concurrent;

namespace Akka.Smr.Events;

/// <summary>
/// The parts of a stream's lag that its last stage cannot see: groups that it cannot read, and events that its consumer has taken but not
/// stored. Thread-safe.
/// </summary>
internal sealed class ReaderBacklog
{
    /// <summary>The time of a backlog that does not exist.</summary>
    public const long None = long.MaxValue;

    private readonly ConcurrentDictionary<string, long> _outages = new();
    private long _unstored = None;
    private volatile Stall _stall = new([], None);
    private volatile Stall _unread = new([], None);

    /// <summary>True if the consumer reports the metric of the lag, so that the stream must not.</summary>
    public bool IsReportedByConsumer { get; init; }

    /// <summary>The time in UTC ticks from which the consumer may lack events.</summary>
    public long Since => _outages.Values.Concat([Volatile.Read(ref _unstored), _stall.Since, _unread.Since]).Min();

    /// <summary>The sorted names of the groups for which the stream waits.</summary>
    public IReadOnlyList<string> Unavailable =>
    [
        .. _outages.Where(static outage => outage.Value != None).Select(static outage => outage.Key).Union(_stall.Groups)
            .Union(_unread.Groups).Order(StringComparer.Ordinal),
    ];

    /// <summary>Records the groups that keep an ordered stream from advancing, although their feeds may be readable.</summary>
    public void SetStalled(IReadOnlyList<string> groups, long utcTicks) => _stall = _stall.Next(groups, utcTicks);

    /// <summary>Records the groups whose events an ordered stream needs next and does not get, with or without an outage.</summary>
    public void SetUnread(IReadOnlyList<string> groups, long utcTicks) => _unread = _unread.Next(groups, utcTicks);

    public void BeginOutage(string group, long utcTicks) => _outages.TryAdd(group, utcTicks);

    public void EndOutage(string group) => _outages.TryRemove(group, out _);

    /// <summary>Excludes a group that will never answer again.</summary>
    public void Ignore(string group) => _outages[group] = None;

    /// <summary>Records the publication time of the oldest event that the consumer is storing, or <see cref="None"/>.</summary>
    public void SetUnstored(long utcTicks) => Volatile.Write(ref _unstored, utcTicks);

    private sealed record Stall(IReadOnlyList<string> Groups, long Since)
    {
        public Stall Next(IReadOnlyList<string> groups, long utcTicks) => new(groups, groups.Count == 0 ? None : Math.Min(Since, utcTicks));
    }
}
