using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Canonical;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Compares the results of this replica with the leader's receipts. If the receipt is already in the local log, as during a replay, a
/// result is compared as soon as it is computed, so that no query sees a contradicted state. Otherwise it is compared when the receipt is
/// applied. In both cases it is confirmed only then.
/// </summary>
/// <param name="nameOf">Returns the type name of a serialized command.</param>
/// <param name="runtimes">Records the runtime of each compared result.</param>
internal sealed class ResultLedger(Func<ReadOnlyMemory<byte>, string> nameOf, LoggedRuntimes runtimes)
{
    // The results that match a receipt which is committed but not applied. They precede the other unconfirmed ones.
    private readonly Queue<LogIndex> _verified = [];
    private readonly Queue<Result> _unconfirmed = [];
    private readonly List<uint> _unreported = [];
    private readonly List<UnsetEnum> _unreportedEnums = [];
    private LinkedList<Receipt> _upcoming = [];

    private readonly record struct Result(LogIndex Index, uint Hash, ReadOnlyMemory<byte> Command, CommandResult? Bytes);

    /// <summary>False if this replica neither compares results nor waits for receipts.</summary>
    public bool IsEnabled { get; set; } = true;

    /// <summary>True if the log promises a receipt for every command. This is replicated state.</summary>
    public bool ExpectsReceipts { get; private set; }

    /// <summary>The id of the acceptance that this replica is to log; null if none is pending. Until then nothing is compared.</summary>
    public long? PendingAcceptance { get; set; }

    /// <summary>The number of results that were compared with a receipt before it was applied.</summary>
    public long ComparedCount { get; private set; }

    public bool HasVerifiedAhead => _verified.Count > 0;

    /// <summary>Returns the index up to which all results are confirmed, given the applied index.</summary>
    public LogIndex ConfirmedUpTo(LogIndex applied) => _verified.TryPeek(out var first) ? first.Previous : VerifiedUpTo(applied);

    /// <summary>Returns the index up to which all results match committed receipts, applied or not. They may be stored.</summary>
    public LogIndex VerifiedUpTo(LogIndex applied) => _unconfirmed.TryPeek(out var first) ? first.Index.Previous : applied;

    /// <summary>Forgets all results, because the state was replaced.</summary>
    public void Reset(bool expectsReceipts)
    {
        _verified.Clear();
        _unconfirmed.Clear();
        _unreported.Clear();
        _unreportedEnums.Clear();
        ExpectsReceipts = expectsReceipts;
    }

    /// <summary>Registers receipts that are in the log but not applied yet. They replace earlier ones for the same entries.</summary>
    public void Expect(IEnumerable<Receipt> receipts)
    {
        foreach (var receipt in receipts)
        {
            while (_upcoming.Last?.Value.Last >= receipt.Number)
                _upcoming.RemoveLast();
            _upcoming.AddLast(receipt);
        }
    }

    /// <summary>Replays the entries of a backup, with the backup's receipts in place of those of this group's log.</summary>
    public void ReplayBackup(IEnumerable<Entry> entries, Action replay)
    {
        var own = _upcoming;
        _upcoming = new LinkedList<Receipt>(Receipt.AllIn([.. entries]));
        try
        {
            replay();
        }
        finally
        {
            _upcoming = own;
        }

        Reset(expectsReceipts: false);
    }

    /// <summary>Records the result of an entry. The command is empty if the entry ran none, or needs no receipt.</summary>
    public void Record(LogIndex index, uint hash, ReadOnlyMemory<byte> command, CommandResult? bytes = null)
    {
        while (_upcoming.First?.Value.Last < index.Value)
            _upcoming.RemoveFirst();
        if (command.IsEmpty || !ExpectsReceipts || !IsEnabled)
        {
            if (_unreported.Count > 0)
                _unreported.Add(0);
            return;
        }

        var result = new Result(index, NonZero(hash), command, bytes);
        if (_upcoming.First?.Value is { } receipt && Compare(result, receipt))
            ComparedCount++;
        _unconfirmed.Enqueue(result);
        _unreported.Add(result.Hash);
        foreach (var unset in bytes?.UnsetEnums ?? [])
        {
            if (!_unreportedEnums.Contains(unset))
                _unreportedEnums.Add(unset);
        }
    }

    /// <summary>Applies a receipt entry. Throws <see cref="ResultMismatchException"/> if it contradicts this replica.</summary>
    public void Apply(Entry entry)
    {
        var receipt = Receipt.In(entry)
            ?? throw new InvalidDataException($"The receipt in entry {entry.Id} cannot be read. A newer version may have written it.");
        if (receipt.Kind == ReceiptKind.Results)
        {
            ExpectsReceipts = true;
            while (_verified.TryPeek(out var index) && index.Value <= receipt.Last)
                _verified.Dequeue();
            while (_unconfirmed.TryPeek(out var result) && result.Index.Value <= receipt.Last)
                Compare(_unconfirmed.Dequeue(), receipt);
            return;
        }

        if (receipt.Kind == ReceiptKind.End)
            ExpectsReceipts = false;
        else if (receipt.Number == PendingAcceptance)
            PendingAcceptance = null;
        else if (PendingAcceptance is null)
            throw new ResultMismatchException("An operator has accepted the changed results of a member, whose state replaces this one.");
        _verified.Clear();
        _unconfirmed.Clear();
    }

    /// <summary>Compares results with committed receipts before those are applied. Throws as <see cref="Apply"/> does.</summary>
    public void VerifyAhead(IEnumerable<Receipt> receipts)
    {
        foreach (var receipt in receipts)
        {
            while (_unconfirmed.TryPeek(out var result) && Compare(result, receipt))
                _verified.Enqueue(_unconfirmed.Dequeue().Index);
        }
    }

    /// <summary>Returns the hashes of the most recently applied entries, starting at the first new one that needs a receipt.</summary>
    public ReadOnlyMemory<uint> TakeHashes()
    {
        if (_unreported.Count == 0)
            return default;
        var hashes = _unreported.ToArray();
        _unreported.Clear();
        return hashes;
    }

    /// <summary>Returns what the unset enums stand for in the results that were recorded since the last call.</summary>
    public ReadOnlyMemory<ZeroMember> TakeZeroMembers()
    {
        if (_unreportedEnums.Count == 0)
            return default;
        var members = _unreportedEnums.SelectMany(static unset => unset.ZeroMembers).ToArray();
        _unreportedEnums.Clear();
        return members;
    }

    // In a receipt, zero marks an entry that ran no command.
    private static uint NonZero(uint hash) => hash == 0 ? 1 : hash;

    /// <summary>Returns true if the receipt covers the result, and throws if it differs.</summary>
    private bool Compare(in Result result, in Receipt receipt)
    {
        if (PendingAcceptance is not null || receipt.HashAt(result.Index.Value) is not { } recorded)
            return false;
        runtimes.Note(result.Index, receipt.Runtime);
        if (recorded != result.Hash && result.Bytes?.PossibleHashes(result.Command).Select(NonZero).Contains(recorded) != true)
            throw Mismatch(result, "its success or failure, its reply, or its events, timers or effects differ.");
        foreach (var unset in result.Bytes?.UnsetEnums ?? [])
        {
            foreach (var member in unset.ZeroMembers)
            {
                if (receipt.Contradicts(member))
                    throw Mismatch(result, unset.DescribeChange());
            }
        }

        return true;
    }

    private ResultMismatchException Mismatch(in Result result, string difference) =>
        new($"The command {nameOf(result.Command)} has another result than the leader recorded: {difference}")
        {
            Index = result.Index,
            OtherRuntime = runtimes.Describe(),
        };
}
