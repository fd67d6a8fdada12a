using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Deterministic context for a handler. Its values are the same on every replica and when the log is replayed. Use it instead of clocks,
/// <c>Guid.NewGuid</c> and <c>new Random()</c>. It is available only while a command or query is being handled, and throws
/// <see cref="InvalidOperationException"/> at any other time.
/// </summary>
public sealed class ApplyContext
{
    private Phase _phase;
    private EntryId _at;
    private long _clusterTimeTicks;
    private long _utcTicks;
    private ulong _hash;
    private ulong _seed;
    private string? _caller;
    private ReplicatedRandom? _random;

    internal ApplyContext()
    {
    }

    private enum Phase : byte
    {
        Outside,
        Query,
        Command,
        AsyncCommand,
        Replay,
    }

    /// <summary>The log index of the command, starting at 1. In a query, the index of the last applied entry.</summary>
    /// <exception cref="InvalidOperationException">In an asynchronous command handler, whose command has no index yet.</exception>
    public long Index => OutsideReplay("Apply.Index")._phase != Phase.AsyncCommand
        ? _at.Index.Value + Shift.Index
        : throw new InvalidOperationException(
            "An asynchronous command handler has no Apply.Index, because its decision gets a log index only when the handler has returned. "
            + "Read Apply.Index in the event handler or in the function that is passed to Reply.");

    /// <summary>The term in which the command was logged; in a query, the last applied entry's.</summary>
    public long Term => OutsideReplay("Apply.Term")._at.Term.Value;

    /// <summary>
    /// Replicated time since the group was bootstrapped. It never goes backwards, advances at about the rate of real time while the group
    /// has a leader, and stops while it has none. In a query, the time of the last applied entry.
    /// </summary>
    public TimeSpan ClusterTime => new(OutsideReplay("Apply.ClusterTime")._clusterTimeTicks + Shift.Ticks);

    /// <summary>
    /// The wall-clock time of the leader that logged the command. Use it for information only: it may jump, even backwards. In a query, the
    /// time of the last applied entry.
    /// </summary>
    public DateTimeOffset UtcNow => new(Math.Clamp(Active._utcTicks, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero);

    /// <summary>
    /// The active version of the state machine; see <see cref="StateMachineVersionAttribute"/>. A class that implements several versions
    /// checks this property where their behaviour differs.
    /// </summary>
    public int Version => Active.ActiveVersion;

    /// <summary>
    /// In a Byzantine group, the name of the client whose key signed the command or query. Null for a timer's command, for a local query,
    /// and in a Raft group.
    /// </summary>
    public string? Caller => Active._caller;

    /// <summary>Random numbers seeded from the command's log entry. Throws <see cref="InvalidOperationException"/> in a query.</summary>
    public ReplicatedRandom Random
    {
        get
        {
            if (OutsideReplay("Apply.Random or Apply.NewGuid")._phase == Phase.Query)
                throw new InvalidOperationException(
                    "A query cannot generate random values. Generate them in a command, and keep them in the state.");
            return _random ??= new ReplicatedRandom(_at.Index.Value, _at.Term.Value, _hash);
        }
    }

    /// <summary>
    /// Called with the entry and the active version for every command that runs here, including replays. Set only in simulations.
    /// </summary>
    internal Action<Entry, int>? CommandEntered { get; set; }

    /// <summary>Called with the log position of every query that runs here. Set only in simulations.</summary>
    internal Action<Position>? QueryEntered { get; set; }

    /// <summary>
    /// Offsets added to the index and the cluster time until the current command or query ends. They let state that was moved from another
    /// group continue from the index and time that it had there.
    /// </summary>
    internal (long Index, long Ticks) Shift { get; set; }

    /// <summary>The value of <see cref="Version"/>, also outside of handlers.</summary>
    internal int ActiveVersion { get; set; } = 1;

    /// <summary>The first value that a handler has asked for after <see cref="EnterReplay"/>, and that events do not record.</summary>
    internal string? UnrecordedValue { get; private set; }

    private ApplyContext Active
    {
        get
        {
            HandlerStep.RequireApply("use Apply");
            return _phase != Phase.Outside
                ? this
                : throw new InvalidOperationException("Apply can be used only while a command or a query is handled.");
        }
    }

    /// <summary>
    /// Returns a version 4 GUID drawn from <see cref="Random"/>. Each call returns a new value, and every replica gets the same values.
    /// </summary>
    public Guid NewGuid()
    {
        Span<byte> bytes = stackalloc byte[16];
        Random.NextBytes(bytes);
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }

    internal bool IsStrictEntry { get; private set; }

    internal void EnterCommand(Entry entry)
    {
        _phase = Phase.Command;
        _at = entry.Id;
        _clusterTimeTicks = entry.ClusterTimeTicks;
        _utcTicks = entry.UtcTicks;
        _hash = entry.Hash;
        IsStrictEntry = entry.Kind.IsStrict;
        _random = null;
        if (entry.Term == ExternalOrder.Term)
            _caller = ExternalOrder.CallerOf(entry);
        CommandEntered?.Invoke(entry, Version);
    }

    /// <summary>Enters a command that the leader decides, or whose decision is applied.</summary>
    internal void EnterDecision(EntryId at, long clusterTimeTicks, long utcTicks, ulong seed)
    {
        (_phase, _at, _clusterTimeTicks, _utcTicks, _hash, _random) = (Phase.Command, at, clusterTimeTicks, utcTicks, seed, null);
        _seed = seed;
    }

    /// <summary>Gives one of several commands in a decision its own random numbers, whatever the earlier ones have drawn.</summary>
    internal void BeginStep(int step) => (_hash, _random) = (_seed + (((ulong)step + 1) * 0x9E3779B97F4A7C15), null);

    internal void EnterAsyncDecision(Term term, long clusterTimeTicks, long utcTicks, ulong seed)
    {
        EnterDecision(new EntryId(LogIndex.Zero, term), clusterTimeTicks, utcTicks, seed);
        _phase = Phase.AsyncCommand;
    }

    /// <summary>Gives the event handlers of a decision their own random numbers, because other replicas run no command handler.</summary>
    internal void BeginEvents() => (_hash, _random) = (~_hash, null);

    /// <summary>Runs event handlers on trial. They take none of the random numbers of the command.</summary>
    internal T TryEvents<T>(Func<T> run)
    {
        var hash = _hash;
        var random = _random;
        BeginEvents();
        try
        {
            return run();
        }
        finally
        {
            _hash = hash;
            _random = random;
        }
    }

    internal void EnterQuery(in Position position, string? caller = null)
    {
        _caller = caller;
        _phase = Phase.Query;
        _at = position.At;
        _clusterTimeTicks = position.ClusterTimeTicks;
        _utcTicks = position.UtcTicks;
        QueryEntered?.Invoke(position);
    }

    /// <summary>Enters a stored event that is applied again, without its log entry. Only its time and the version are available.</summary>
    internal void EnterReplay(long utcTicks) => (_phase, _utcTicks) = (Phase.Replay, utcTicks);

    /// <summary>Sets <see cref="UnrecordedValue"/>, and returns the exception that ends the handler.</summary>
    internal InvalidOperationException Unrecorded(string value) =>
        new($"{UnrecordedValue ??= value} is not available while a state is rebuilt from its events.");

    internal void Leave() => (_phase, Shift, _caller) = (Phase.Outside, default, null);

    private ApplyContext OutsideReplay(string value) => Active._phase != Phase.Replay ? this : throw Unrecorded(value);
}
