using System.Buffers;
using Akka.Actor;
using Akka.Smr.Fidelity;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// Takes a snapshot of the state as of its entry. Each piece is produced only after the store has accepted the previous one, so that
/// commands run in between and at most one piece is in memory. The exception is <see cref="CutAhead"/>.
/// </summary>
internal sealed class SnapshotTaker
{
    private const int MaxSmallPartBytes = 64 * 1024;

    private readonly FrameCutter _pieces;
    private readonly Queue<AppendSnapshot> _ahead = [];
    private readonly CheckpointCollector _checkpoint;
    private readonly StateCodec _codec;
    private readonly Action<StateLoss?> _enforce;
    private readonly bool _omitsComparers;
    private readonly int _level;
    private readonly DeclaredSnapshot _declared;
    private readonly PayloadFormatVersion _format;
    private readonly StableView? _proof;
    private readonly SerializerReads _serializerReads;

    // The serialized parts of a view that is not known to be stable, and the hash of all its parts before the next command.
    private readonly PartsHash? _written;
    private ulong? _expected;

    // The checks of the parts that were serialized since the last piece was sent.
    private List<Func<StateLoss?>> _unverified = [];

    public SnapshotTaker(TakeSnapshot request, EntryRunner runner, StateMachineVersions versions, GroupSettings settings, StableView? proof)
    {
        var (declared, codec) = (versions.Current.Declared, versions.Current.Codec);
        var losses = versions.Current.Definition.Losses;
        var isStrict = runner.Level.Has(Feature.StrictFormats);
        (_declared, _codec, _format, _omitsComparers) = (declared, codec, request.FormatVersion, !isStrict);
        _level = runner.Level.Value;
        _enforce = request.IsOptional ? losses.EnforceLossless : losses.Enforce;
        Snapshot = request.Snapshot;
        Store = request.Store;

        // A rollback cannot read its base from a key file.
        var maxBaseBytes = runner.Keys.AreInKeyFile ? long.MaxValue : settings.RollbackCheckpointBytes;
        _checkpoint = new CheckpointCollector(Snapshot.Id.Index, maxBaseBytes);

        // Capture the sessions and the user's view of the state now. Only the user's parts are serialized later.
        var header = new SnapshotHeader(
            runner.Position,
            runner.Chain.Saved.ToArray())
        {
            HasScheduledWork = !runner.ScheduledWork.IsEmpty,
            ExpectsReceipts = runner.Results.ExpectsReceipts,
            FeatureLevel = runner.Level.Value,
            MachineVersion = versions.ActiveVersion,
            KeysInMemory = runner.Keys.InMemory.Count,
            KeysOnDisk = runner.Keys.CountOnDisk,
            KeysIndexed = runner.Keys.CountIndexed,
            IsOfKeyFile = runner.Keys.AreInKeyFile,
            Tables = isStrict ? StoredTables.NamesIn(versions.Current.Machine) : [],
            Types = runner.Level.Has(Feature.RecordedTypes) ? versions.Current.Types.Text : "",
            Forks = runner.Forks
        };
        var sessions = new ArrayBufferWriter<byte>();
        runner.Sessions.Save(sessions);
        var scheduledWork = header.HasScheduledWork ? Saved(runner.ScheduledWork) : default;
        _serializerReads = codec.InspectSerializers();
        var (parts, isStable) = declared.TakeView(Encode, proof, part => _serializerReads.MayBeIn(part));
        (ReadsLiveState, _written, _proof) = (!isStable, isStable ? null : new PartsHash(), isStable ? proof : null);
        var frames = Frames(header, sessions.WrittenMemory, scheduledWork, runner.Keys.InMemory.Capture(), parts);
        _pieces = new FrameCutter(frames.GetEnumerator(), settings.SnapshotChunkBytes);
    }

    public SnapshotMeta Snapshot { get; }

    public IActorRef Store { get; }

    /// <summary>True while a command could change, undetected, parts that are not serialized yet.</summary>
    public bool ReadsLiveState { get; private set; }

    /// <summary>True after <see cref="TryDetectChanges"/>, unless a serializer's settings have failed the snapshot.</summary>
    public bool DetectsChanges { get; private set; }

    /// <summary>True once the state may differ from that of the snapshot's entry.</summary>
    public bool HaveCommandsRun { get; set; }

    /// <inheritdoc cref="StableView.IsRefuted" />
    public bool IsRefuted => _proof is { IsRefuted: true };

    public EntryId Id => Snapshot.Id;

    /// <summary>True once the last piece has been produced.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The user's state in this snapshot, if it is small enough. Read it after the store has accepted all pieces.</summary>
    public Checkpoint? Checkpoint => _checkpoint.Checkpoint;

    /// <summary>The size of the user's state in the pieces so far.</summary>
    public ObjectMemory StateSize => _checkpoint.Size;

    /// <summary>Takes and verifies a snapshot of the current state in one piece, as the root of a checkpoint.</summary>
    public static (byte[] Root, Checkpoint? State, ObjectMemory StateSize) TakeWhole(
        EntryId at, bool isOptional, EntryRunner runner, StateMachineVersions versions, GroupSettings settings)
    {
        var request = new TakeSnapshot(SnapshotMeta.Founding(runner.Group, null!) with { Id = at }, ActorRefs.Nobody);
        request = request with { FormatVersion = Enum.GetValues<PayloadFormatVersion>().Max(), IsOptional = isOptional };
        var taker = new SnapshotTaker(request, runner, versions, settings, proof: null);
        var pieces = new List<ReadOnlyMemory<byte>>();
        try
        {
            while (!taker.IsComplete)
            {
                var piece = taker.Next();
                pieces.Add(piece.ReadBack!() is { } error ? throw new InvalidOperationException(error) : piece.Bytes);
            }
        }
        finally
        {
            taker.Release();
        }

        var root = new byte[pieces.Sum(static piece => piece.Length)];
        using var writer = new MemoryStream(root);
        pieces.ForEach(piece => writer.Write(piece.Span));
        return (root, taker.Checkpoint, taker.StateSize);
    }

    public AppendSnapshot Next()
    {
        var piece = _ahead.TryDequeue(out var ready) ? ready : Cut();
        IsComplete = piece.IsLast;
        return piece;
    }

    /// <summary>Produces pieces before their turn, until the live state is read or this many are in memory.</summary>
    public void CutAhead(long maxPieces)
    {
        while (ReadsLiveState && _ahead.Count < maxPieces)
            _ahead.Enqueue(Cut());
    }

    /// <summary>
    /// Hashes a second view of the state. Commands may then run: if they change a part, the last piece throws. Returns false if a part is
    /// serialized differently each time, as with encryption, so that no hash can show a change.
    /// </summary>
    public bool TryDetectChanges()
    {
        DetectsChanges = true;
        using var level = PayloadSession.Enter(RulesFor.AtLevel(_level));
        using var rules = PayloadSession.Enter(RulesFor.Saving(_omitsComparers));
        var (hash, repeated) = (new PartsHash(), new HashSet<Type?>());
        foreach (var (part, _) in _declared.TakeWithOriginals(static _ => []))
        {
            if (TryHashFields(hash, part))
                continue;
            var bytes = _codec.Encode(part, _format);
            if (repeated.Add(part?.GetType()) && !bytes.SequenceEqual(_codec.Encode(part, _format)))
                return false;
            hash.Add(bytes);
        }

        (_expected, ReadsLiveState) = (hash.Value, false);
        return true;
    }

    /// <summary>Releases the user's view of the state.</summary>
    public void Release() => _pieces.Release();

    /// <summary>Allocates the buffer at once if it can, because doubling a large one needs three times the memory.</summary>
    private static ReadOnlyMemory<byte> Saved(ScheduledWork work)
    {
        var expected = work.Memory.SavedBytes + work.Feed.State.Open.Events.Length;
        var saved = new ArrayBufferWriter<byte>((int)Math.Min(expected + (expected / 16) + 256, Array.MaxLength));
        work.Save(saved);
        return saved.WrittenMemory;
    }

    private AppendSnapshot Cut()
    {
        var piece = _pieces.Next(out var isLast);
        _proof?.Continue(toEnd: isLast);
        if (IsRefuted)
            throw new InvalidOperationException(
                "The snapshot is discarded, because a command may have changed a part. It has a mutable object among many immutable ones, "
                + "or its serializer may read more than the part. "
                + "The next snapshots are hashed first. If no command changes a part, pass isStable: true to Snapshot.");
        if (HaveCommandsRun && !ReadsLiveState && _serializerReads.HaveSettingsChanged(inspectsAll: isLast))
        {
            DetectsChanges = false;
            throw new InvalidOperationException(
                "The settings of a serializer changed while the snapshot was written, so it is discarded. A reused buffer counts as one. "
                + "The next snapshots are hashed first. "
                + "If no command changes a part, and the serializer reads no state, pass isStable: true to Snapshot.");
        }

        ReadsLiveState &= !isLast;
        var (enforce, checks) = (_enforce, _unverified);
        _unverified = [];
        return new AppendSnapshot(Id, piece, isLast) { ReadBack = () => ReadBack(enforce, checks) };
    }

    /// <summary>
    /// Verifies that parts are deserialized whole, and returns the error or null. This must happen before the snapshot replaces any data.
    /// The store calls it, so that it does not delay commands. The user's restore callback is not tested: faulty code can be fixed,
    /// whereas unreadable bytes are lost state.
    /// </summary>
    private static string? ReadBack(Action<StateLoss?> enforce, List<Func<StateLoss?>> checks)
    {
        try
        {
            foreach (var check in checks)
                enforce(check());
            return null;
        }
        catch (LossyStateException lossy)
        {
            return lossy.Message;
        }
        catch (UnreadablePartException unreadable)
        {
            return $"{unreadable.Message} {UnreadablePartException.RemedyForLiveState}";
        }
        catch (Exception thrown)
        {
            return $"The state could not be read back: {thrown.Message}";
        }
    }

    /// <summary>
    /// Serializes a part and prepares its check. Commands may mutate the part before the store runs the check, so the check gets a copy.
    /// The small parts of a large state are checked at once instead, which delays commands only briefly and saves copying the whole state.
    /// </summary>
    private byte[] Encode(object? part)
    {
        using var level = PayloadSession.Enter(RulesFor.AtLevel(_level));
        using var rules = PayloadSession.Enter(RulesFor.Saving(_omitsComparers));
        var (codec, bytes) = (_codec, _codec.Encode(part, _format));
        if (_proof is { HasBegun: true } && _serializerReads.MayBeIn(part, HaveCommandsRun) && HaveCommandsRun)
            _proof.Refute();
        if (_written is not null && !TryHashFields(_written, part))
            _written.Add(bytes);
        var isDeferred = !codec.IsCompared || _checkpoint.Fits || bytes.Length > MaxSmallPartBytes;
        var original = codec.IsCompared && isDeferred ? StateCopy.Of(part, out isDeferred) : null;
        _unverified.Add(isDeferred ? CheckLater : CheckNow(part, bytes));
        return bytes;

        StateLoss? CheckLater()
        {
            using var checking = PayloadSession.Enter(RulesFor.CheckingAt(_level));
            return codec.FindLoss(original, bytes);
        }
    }

    private bool TryHashFields(PartsHash hash, object? part) => !_serializerReads.MayBeIn(part) && hash.TryAdd(part);

    private Func<StateLoss?> CheckNow(object? part, byte[] bytes)
    {
        try
        {
            var loss = _codec.FindLoss(part, bytes);
            return () => loss;
        }
        catch (UnreadablePartException unreadable)
        {
            return () => throw unreadable;
        }
    }

    private IEnumerable<ReadOnlyMemory<byte>> Frames(
        SnapshotHeader header, ReadOnlyMemory<byte> sessions, ReadOnlyMemory<byte> scheduledWork, IEnumerable<KeyRecord> keys,
        IEnumerable<byte[]> parts)
    {
        yield return header.Encode();
        yield return sessions;
        if (header.HasScheduledWork)
            yield return scheduledWork;
        foreach (var key in keys)
            yield return key.Bytes;
        foreach (var part in parts)
        {
            _checkpoint.Add(part);
            yield return part;
        }

        if (_expected is { } expected && expected != _written!.Value)
            throw new InvalidOperationException(
                "The parts of the snapshot changed while it was written, or their serializer's output is random, so it is discarded. "
                + "Requests will wait for the next snapshots. "
                + "To avoid that, return copies or immutable objects from Snapshot. If it does, and their serializer reads no state, "
                + "pass isStable: true.");
    }
}
