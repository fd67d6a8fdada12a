using Akka.Smr.Ledger.Protos;

namespace Akka.Smr.Ledger.Clients;

/// <summary>
/// Lets local readers wait briefly for a round that the replica has seen start. Another node may already have returned a proof with its
/// checkpoint. All readers share one wait for each round, so a round that is stuck delays only the first. Thread-safe.
/// </summary>
internal sealed class PendingCheckpoint(LedgerCalls calls)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private (long Fork, long Number)? _round;
    private Task _wait = Task.CompletedTask;

    /// <summary>Completes when a head's round has ended here, or is overdue. It never fails.</summary>
    public async Task Wait(Head head)
    {
        if (PendingRoundOf(head) is not { } round)
            return;
        Task wait;
        lock (_lock)
        {
            wait = _round == round ? _wait : WaitForEnd(round);
            (_round, _wait) = (round, wait);
        }

        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static (long, long)? PendingRoundOf(Head head) =>
        head.Round is { IsPublished: false } round ? (head.ForkIndex, round.Number) : null;

    private async Task WaitForEnd((long, long) round)
    {
        using var timeout = calls.Clock.Timeout(MaxWait);
        while (await calls.Head(LedgerCalls.Unordered, timeout.Token).ConfigureAwait(false) is var (head, index)
            && PendingRoundOf(head) == round)
            await calls.Transport.WaitForIndexAfter(index, timeout.Token).ConfigureAwait(false);
    }
}
