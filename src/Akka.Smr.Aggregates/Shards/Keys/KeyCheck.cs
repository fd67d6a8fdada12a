using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The parts of a shard that a <see cref="KeyCheck"/> reads.</summary>
internal sealed record KeyContext(AggregateStore Store, HandoverParticipant Slices, StateMachineApi Shard, ShardOptions Options)
{
    public ShardKeys Keys => Store.Keys;
}

/// <summary>
/// Decides on the leader whether a request with a key may run, and collects the rows that its decision stores. It changes nothing. Each
/// row is an entity of the decision pipeline, so a request sees the keys of earlier decisions that are not applied yet.
/// </summary>
/// <param name="context">The shard.</param>
/// <param name="key">The request's key.</param>
/// <param name="home">The aggregate that keeps the request's outcome.</param>
/// <param name="pending">The results of the decisions that are not applied yet; null if there are none.</param>
/// <param name="time">The shard's cluster time, in ticks.</param>
internal sealed class KeyCheck(KeyContext context, RequestKey key, AggregateAddress home, ISpeculations? pending, long time)
{
    // The first outcome in a mismatch must fit in any reply, because a reply that is too large counts as done.
    private const int MaxMismatchBytes = 16 * 1024;

    // A session's row is rewritten this many times in one retention period.
    private const int SessionRenewals = 8;

    private readonly int _homeSlice = Slices.Of(home.Id);
    private readonly int? _ownerSlice = key.Owner.Length > 0 ? Slices.Of(key.Owner) : null;
    private readonly UInt128 _session = key is { Number: > 0, Owner.Length: > 0 } ? RequestKey.IdOfSession(key.Session) : 0;
    private CommandTarget? _homeTarget;
    private KeyEntry? _atHome;
    private KeyEntry? _claim;

    /// <summary>The rows that the decision must store.</summary>
    public List<KeyRow> Rows { get; } = new(1);

    /// <inheritdoc cref="KeyChange.HasOnlyNewKeys" />
    public bool HasOnlyNewKeys { get; private set; } = true;

    private long Retention => (key.Number > 0 ? context.Options.NumberRetention : context.Options.KeyRetention).Ticks;

    /// <summary>Returns the entity for a key's row. It starts with an unpaired surrogate, which no aggregate's id has.</summary>
    public static CommandTarget TargetOf(int slice, UInt128 id)
    {
        Span<char> name = stackalloc char[2 + (RequestKey.IdBytes / sizeof(char))];
        (name[0], name[1]) = ('\uD800', (char)slice);
        BinaryPrimitives.WriteUInt128LittleEndian(MemoryMarshal.AsBytes(name[2..]), id);
        return new CommandTarget(new string(name), slice);
    }

    /// <summary>Returns the entity that stands for a request's client session while a decision in it is not applied.</summary>
    public static CommandTarget SessionTargetOf(int slice, UInt128 id) => TargetOf(slice, ~id);

    /// <summary>Like <see cref="TargetOf"/>, but creates the entity for this key's outcome only once.</summary>
    public CommandTarget TargetIn(int slice, UInt128 id) =>
        slice == _homeSlice && id == key.Id ? _homeTarget ??= TargetOf(slice, id) : TargetOf(slice, id);

    /// <summary>Returns the outcome that the home has for the key, whatever its request was; null for none.</summary>
    public TransactionReply? Outcome() => Find(_homeSlice) is { Home: null } entry ? entry.AsReply() : null;

    /// <summary>Returns true for number 1 of a session whose name has an outcome as a key at this home.</summary>
    public bool WasKey() => key.KeyIds.Count > 0
        && key.KeyIds.Append(SessionCrossing.MarkOf(key.Id)).Any(id => Find(_homeSlice, id) is { Home: null });

    /// <summary>Returns the reply to a request that must not run at its home; null if it may.</summary>
    public TransactionReply? Check()
    {
        if (_ownerSlice is { } unserved && !context.Slices.Serves(unserved))
            return TransactionReply.Of(KeyVerdict.Unclaimed);
        RenewSession();
        if ((_atHome = Find(_homeSlice)) is { Home: null } outcome)
            return Repeat(outcome, _homeSlice);
        if (key.Number > 0 && IsInClientSession())
            return TransactionReply.Of(KeyVerdict.InSession);
        if (_ownerSlice is { } slice && ObjectionOf(slice == _homeSlice ? _atHome : Find(slice), slice) is { } objection)
            return objection;
        if (key.SessionHash != 0 && WasSession())
            return TransactionReply.Of(KeyVerdict.WasSession);
        if (WasKey())
            return TransactionReply.Of(KeyVerdict.WasKey);

        // A claim may outlive its outcome, because they expire separately.
        var claimedAt = key.WasClaimed ? key.ClaimedAt : _claim?.ClaimedAt ?? 0;
        return claimedAt != 0 && claimedAt <= context.Keys.HorizonOf(_homeSlice) ? TransactionReply.Of(KeyVerdict.Stale) : null;
    }

    /// <summary>Answers a <see cref="ClaimKey"/>.</summary>
    public TransactionReply Claim(long utcTicks)
    {
        var slice = _ownerSlice!.Value;
        RenewSession();
        if (ObjectionOf(Find(slice), slice) is { } objection)
            return objection;
        var claim = _claim ?? NewClaim(utcTicks);
        Add(slice, claim);
        return claim.AsReply() with { Verdict = _claim is null ? KeyVerdict.Claimed : KeyVerdict.ClaimedAgain };
    }

    /// <summary>Adds the rows for the final reply of a request that has passed <see cref="Check"/>.</summary>
    public void Record(TransactionReply outcome, long utcTicks)
    {
        var entry = (_atHome ?? default) with { ClaimedAt = key.ClaimedAt };
        if (_ownerSlice is { } slice)
        {
            var claim = _claim ?? NewClaim(utcTicks);
            entry = slice == _homeSlice ? claim : entry with { ClaimedAt = claim.ClaimedAt };
            if (slice != _homeSlice)
                Add(slice, claim);
        }

        var bytes = TransactionReplyCodec.Write(outcome);
        entry = entry with { Home = null, Fingerprint = key.Fingerprint, Subjects = key.Subjects, Reader = key.Issuer.Reader };
        Add(_homeSlice, entry with { Outcome = bytes });
        if (!key.NeedsMark)
            return;

        // Keys with the same text and different owners share their mark.
        HasOnlyNewKeys = false;
        Rows.Add(new KeyRow(_homeSlice, KeyRowKind.Key, NowIn(_homeSlice) + Retention, SessionCrossing.MarkOf(key.NumberId), []));
    }

    private TransactionReply? ObjectionOf(KeyEntry? claim, int slice)
    {
        if ((_claim = claim) is { } found)
            return found.Home is null ? Repeat(found, slice) : found.Home == home ? null : found.AsReply();
        return _session != 0 && context.Keys.HasExpired(slice, _session, key.Number) ? TransactionReply.Of(KeyVerdict.Stale) : null;
    }

    private TransactionReply Repeat(KeyEntry entry, int slice)
    {
        var first = entry.AsReply();
        var isSameRequest = entry.Fingerprint.Matches(key.Fingerprint);
        if (key.Issuer.Renews(entry.Reader, isSameRequest) && MayCopy(entry))
            Renew(entry, slice);
        return isSameRequest
            ? first
            : first with { Verdict = KeyVerdict.Mismatch, Results = entry.Outcome.Length <= MaxMismatchBytes ? first.Results : [] };
    }

    /// <summary>Below the level, a step of a purge voids no decision. A copy in flight could restore a reply that it removes.</summary>
    private bool MayCopy(KeyEntry outcome) =>
        context.Shard.Has(Feature.IssuedKeys) || (context.Store.Erasures.Count == 0 && outcome.Subjects is not { Count: > 1 });

    /// <summary>Stores an outcome and its claim again. An outcome without a reader gets that of the retry.</summary>
    private void Renew(KeyEntry outcome, int slice)
    {
        Add(slice, outcome.Reader == 0 ? outcome with { Reader = key.Issuer.Reader } : outcome);
        if (_ownerSlice is { } owner && owner != slice && Find(owner) is { Home: not null } claim)
            Add(owner, claim);
    }

    private bool IsInClientSession()
    {
        var name = Encoding.UTF8.GetBytes(SessionNames.Of(home.Id, RequestKey.NameOf(key.Session, key.Number)));
        return IsPendingInSession(key.Id)
            || context.Shard.Sessions.Recall(new SessionCommand(SessionId: 0, name, Sequence: 1, LowWater: 0, default), out _) is not null;
    }

    private bool WasSession()
    {
        if (context.Shard.RemembersSession(key.SessionHash))
            return true;
        return key.NumberId == 0
            ? IsPendingInSession(key.Id)
            : IsPendingInSession(key.NumberId) || Find(_homeSlice, key.NumberId) is { Home: null };
    }

    private bool IsPendingInSession(UInt128 id) => pending?.Of(SessionTargetOf(_homeSlice, id).Entity!).Speculation is not null;

    private void RenewSession()
    {
        if (_session == 0 || _ownerSlice is not { } slice
            || context.Keys.Find(slice, _session, KeyRowKind.Session)?.ExpiresAt >= NowIn(slice) + Retention)
            return;
        Rows.Add(new KeyRow(slice, KeyRowKind.Session, NowIn(slice) + Retention + (Retention / SessionRenewals), _session, []));
    }

    private KeyEntry NewClaim(long utcTicks) => new()
    {
        Home = home,
        Session = _session,
        Number = key.Number,
        ClaimedAt = key.Number > 0 ? utcTicks : 0,
        Reader = key.Issuer.Reader,
    };

    private void Add(int slice, KeyEntry entry)
    {
        var isPinned = key.Issuer.PinsKey && context.Shard.Has(Feature.IssuedKeys);
        Rows.Add(new KeyRow(slice, KeyRowKind.Key, isPinned ? ShardKeys.Pinned : NowIn(slice) + Retention, IdIn(slice), entry.Write()));
    }

    private KeyEntry? Find(int slice) => Find(slice, IdIn(slice));

    private UInt128 IdIn(int slice) => key.Issuer.Reader == 0 ? key.Id : IdOfReaderIn(slice);

    private UInt128 IdOfReaderIn(int slice) =>
        key.Issuer.IdFor(key.Id, id => Find(slice, id)?.Reader, context.Shard.Has(Feature.IssuedKeys));

    private KeyEntry? Find(int slice, UInt128 id)
    {
        var row = pending?.Of(TargetIn(slice, id).Entity!).Speculation as KeyRow? ?? context.Keys.Find(slice, id);
        HasOnlyNewKeys &= row is null;
        var entry = ShardKeys.EntryIn(row, NowIn(slice));

        // Version 2.0.0 has stored an exception under any key.
        var isUnused = key.Issuer.IsIssued && entry is { Home: null } used && FailureCause.KindOf(used.AsReply().Cause) == SmrFailure.Threw;
        return isUnused ? null : entry;
    }

    private long NowIn(int slice) => time + context.Slices.OffsetsOf(slice).Ticks;
}
