using System.Collections.Concurrent;

namespace Akka.Smr.Events;

/// <summary>The groups that a stream cannot read. It may lack all events since then, so that time counts as its lag. Thread-safe.</summary>
internal sealed class FeedOutages
{
    private readonly ConcurrentDictionary<string, long> _since = new();

    /// <summary>The start of the longest outage in UTC ticks; the greatest value if there is none.</summary>
    public long Since => _since.Values.DefaultIfEmpty(long.MaxValue).Min();

    public void Begin(string group, long utcTicks) => _since.TryAdd(group, utcTicks);

    public void End(string group) => _since.TryRemove(group, out _);

    /// <summary>Excludes a group that will never answer again.</summary>
    public void Ignore(string group) => _since[group] = long.MaxValue;
}
