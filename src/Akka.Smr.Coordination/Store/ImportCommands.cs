using System.Security.Cryptography;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Kind = Akka.Smr.Coordination.Protos.ImportStep.Types.Kind;

namespace Akka.Smr.Coordination.Store;

/// <summary>Fills an empty store from etcd. The progress is part of the state, so any run of the tool can continue.</summary>
internal static class ImportCommands
{
    /// <summary>The gap above etcd's revision. Its leases still expire after the import, and its watchers see those revisions.</summary>
    public const long RevisionGap = 1_000_000;

    private static readonly StoreError Importing = new(
        StoreError.Importing,
        "The store is being imported from etcd, and serves only serializable reads. Run smr import-etcd with --finish or --abort.");

    /// <summary>Returns an error for a request that would change the copy, or take it for the current data.</summary>
    public static StoreError? Check(StoreState state, object request) => !state.IsImporting ? null : request switch
    {
        PutRequest or DeleteRangeRequest or TxnRequest or PutNext or CompactionRequest or KeepAlive or TakeCache or ReadTxn => Importing,
        CloseSession close when state.Sessions.Find(close.Id) is { Keys.IsEmpty: false } => Importing,

        // A node counts the key zero to learn the revision.
        RangeRequest { Serializable: false } range when range.Key != KeyBytes.Zero || !range.RangeEnd.IsEmpty => Importing,
        _ => null,
    };

    public static (StoreState Next, object Reply) Step(StoreState state, ImportStep step, in CommandContext now, bool replacesPasswords)
    {
        if (ObjectionTo(state, step) is { } objection)
            return (state, new StoreError(StoreError.Invalid, objection));
        var next = step.Kind switch
        {
            Kind.Begin => state with
            {
                Import = new ImportProgress
                {
                    Source = step.Source,
                    Run = step.Run,
                    Sequence = state.Import?.Run == step.Run ? state.Import.Sequence : 0,
                    Position = state.IsImporting ? state.Import!.Position : new ImportPosition(),
                },
            },
            Kind.Abort => JumpTo(state.Revision + 1, Clear(state, KeyBounds.All) with { Import = null }),

            // The reply tells the tool that the step was ignored.
            _ when !state.IsImporting || state.Import!.Run != step.Run || state.Import.Sequence >= step.Sequence => state,
            Kind.Finish => JumpTo(state.Revision + RevisionGap, state with { Import = new(state.Import) { Finished = true } }),
            _ => Write(state, step, now.Ticks),
        };
        if (step.Access is null || ReferenceEquals(next, state))
            return (next, Describe(next));
        var result = AccessImport.Replace(next.Access, step.Access, replacesPasswords);
        if (result is not AccessTable access)
            return (state, result);
        var status = Describe(next);
        status.ReplacesPasswords = replacesPasswords;
        status.UsersWithoutPassword.Add(AccessImport.UsersWithoutPassword(access));
        return (next with { Access = access }, status);
    }

    public static ImportStatus Compare(StoreState state, CompareImport request, in CommandContext now)
    {
        var (status, bounds) = (Describe(state), KeyBounds.Of(request.Span ?? new KeySpan()));
        status.IsEqual = state.IsImporting && state.Keys.CountIn(bounds) == request.Count && HashOf(state.Keys.In(bounds)) == request.Hash;
        return status;
    }

    /// <summary>Hashes keys, values, revisions, versions and leases.</summary>
    public static ByteString HashOf(IEnumerable<KeyValue> entries)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var entry in entries)
            hash.AppendData(entry.ToByteArray());
        return ByteString.CopyFrom(hash.GetHashAndReset());
    }

    private static string? ObjectionTo(StoreState state, ImportStep step) => (step.Kind, state.IsImporting) switch
    {
        (Kind.Begin, true) when state.Import!.Source != step.Source =>
            $"The store holds an import from the etcd cluster {state.Import.Source:x}, but the endpoint belongs to {step.Source:x}. "
            + "Correct the endpoint, or discard the copy with --abort.",
        (Kind.Begin, false) when state.Keys.Count > 0 => $"The store is not empty: it has {state.Keys.Count} keys. "
            + (state.Import?.Source == step.Source ? "The import from this etcd has already finished." : "Import into a new cluster."),
        (Kind.Begin, false) when state.Caches.All.Any() => "An application caches keys of the store. Stop it during the import.",
        (Kind.Abort, false) => "No import is in progress. Nothing was changed.",
        _ => null,
    };

    private static StoreState Write(StoreState state, ImportStep step, long ticks)
    {
        var progress = new ImportProgress(state.Import) { Sequence = step.Sequence, Position = step.Position ?? state.Import!.Position };
        state = step.Entries.Aggregate(step.Clear is { } span ? Clear(state, KeyBounds.Of(span)) : state, Set);
        var sessions = state.Sessions;
        foreach (var lease in step.Leases)
        {
            var (end, keys) = (ticks + (lease.LeftMs * TimeSpan.TicksPerMillisecond), sessions.Find(lease.Id)?.Keys ?? StoreSession.NoKeys);
            sessions = sessions.Set(new StoreSession(lease.Id, lease.TimeToLiveMs, LockDelayMs: 0, end, end, keys));
        }

        var highest = step.Entries.Select(static entry => entry.ModRevision).Append(progress.Position.Revision).Max();
        return JumpTo(Math.Max(state.Revision, highest) + 1, state with { Import = progress, Sessions = sessions });
    }

    private static StoreState Clear(StoreState state, KeyBounds bounds) =>
        state.Keys.In(bounds).Select(static entry => new KeyValue { Key = entry.Key }).Aggregate(state, Set);

    /// <summary>Until the leases are copied, an expired session without a time to live owns the keys of each.</summary>
    private static StoreState Set(StoreState state, KeyValue entry)
    {
        var (before, after, sessions) = (state.Keys.Find(entry.Key), entry.Version > 0 ? entry : null, state.Sessions);
        var (from, to) = (before?.Lease ?? 0, after?.Lease ?? 0);
        if (to != 0 && sessions.Find(to) is null)
            sessions = sessions.Set(new StoreSession(to, TimeToLiveMs: 0, LockDelayMs: 0, ExpiresAt: 1, EndsAt: 1, StoreSession.NoKeys));
        sessions = sessions.Move(entry.Key, from, to);
        return state with
        {
            Keys = after is not null ? state.Keys.Set(after) : before is not null ? state.Keys.Remove(entry.Key) : state.Keys,
            KeyBytes = state.KeyBytes + WriteBatch.SizeOf(after) - WriteBatch.SizeOf(before),
            Sessions = sessions.Find(from) is { TimeToLiveMs: 0, Keys.IsEmpty: true } unused ? sessions.Remove(unused) : sessions,
        };
    }

    private static StoreState JumpTo(long revision, StoreState state) =>
        state with { Revision = revision, Compacted = revision, History = History.From(revision + 1), Tail = CompactedTail.Empty };

    private static ImportStatus Describe(StoreState state) =>
        new() { Progress = state.Import, Revision = state.Revision, Keys = state.Keys.Count };
}
