using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>A batch of entries to apply, and the progress through it.</summary>
internal sealed class EntryBatch(ApplyEntries request)
{
    private readonly Outcome[] _outcomes = request.WantReplies ? new Outcome[request.Entries.Length] : [];
    private int _reported;

    public bool HasUnreported => Next > _reported;

    public ReadOnlyMemory<Entry> Entries => request.Entries;

    public int Next { get; private set; }

    /// <summary>The command of the next entry, if the replica has already deserialized it.</summary>
    public object? DecodedCommand => Next < request.DecodedCommands.Length ? request.DecodedCommands.Span[Next] : null;

    /// <summary>The waiter of the next entry; zero for none.</summary>
    public long Waiter => Next < request.Waiters.Length ? request.Waiters.Span[Next] : 0;

    public void Complete(in Outcome outcome)
    {
        if (request.WantReplies)
            _outcomes[Next] = outcome;
        Next++;
    }

    public EntriesApplied TakeApplied()
    {
        var applied = new EntriesApplied(Entries.Span[Next - 1].Index, Unreported(request.Waiters), Unreported<Outcome>(_outcomes));
        _reported = Next;
        return applied;
    }

    private ReadOnlyMemory<T> Unreported<T>(ReadOnlyMemory<T> all) => all[Math.Min(_reported, all.Length)..Math.Min(Next, all.Length)];
}
