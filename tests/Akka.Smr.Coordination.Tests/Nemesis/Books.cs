using Akka.Smr.Coordination.Keys;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>Records all client requests and results, and checks their invariants.</summary>
internal sealed class Books
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(200);

    public ExchangeBook Exchanges { get; } = new();

    public Chronicle Chronicle { get; } = new();

    public HoldingBook Holders { get; } = new();

    public GuardedStorage Storage { get; } = new();

    /// <summary>
    /// Waits until the store is idle and all watchers have seen its last revision, then returns that revision. Call it after the clients
    /// have stopped.
    /// </summary>
    public async Task<long> Close(Coordination coordination, IReadOnlyCollection<Watcher> watchers)
    {
        // Only killed clients may have left keys. Those are deleted when their sessions expire.
        var keys = coordination.Keys;
        var list = await keys.List(KeyRange.All);
        for (var end = coordination.Time.Now + Patience; list.Entries.FirstOrDefault(entry => entry.Session != 0) is { } left; list = await keys.List(KeyRange.All))
            await Wait(coordination, end, $"{left.Key} outlives its session.");

        Chronicle.Listed("", list);
        var last = await keys.Put($"{Cells.Prefix}end", "");
        for (var end = coordination.Time.Now + Patience; watchers.FirstOrDefault(watcher => watcher.Record is null || watcher.Record.Last < last) is { } late;)
            await Wait(coordination, end, $"{late.Record} ends at {late.Record?.Last}, and was never told of revision {last}.");
        return last;
    }

    /// <param name="last">The revision returned by <see cref="Close"/>.</param>
    public void Judge(long last)
    {
        Chronicle.Judge(last);
        Exchanges.Judge();
        Holders.Judge();
        Storage.Judge();
    }

    private static Task Wait(Coordination coordination, TimeSpan end, string complaint)
    {
        Assert.True(coordination.Time.Now < end, complaint);
        return coordination.Time.Delay(Rest, CancellationToken.None);
    }
}
