using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// The initial states with which the aggregates of a shard have begun. An aggregate's first event names one by its id. They are constants
/// of the user's code, never an imported or a rebuilt state, so they have no data that a purge must remove.
/// </summary>
/// <remarks>
/// Only queries and the leader's rebuilds read them, and they are not part of the digest. Replicas may serialize an upgraded state
/// differently, and one of version 2.0.0 drops those that arrive with a slice.
/// </remarks>
internal sealed class StartStates
{
    // An initial state with a random value or a time is a new one after each start of a node. The oldest ones stay.
    private const int MaxBytes = 256 * 1024;
    private const int BytesPerState = 32;

    private readonly Dictionary<ulong, StartState> _byId = [];
    private int _bytes;

    /// <summary>Returns the id of a serialized state. Events store it, so it must never change. It is not zero.</summary>
    /// <param name="bytes">The state as a decision has logged it.</param>
    /// <param name="version">The active version. An upgrade may convert a state whose bytes are also the next initial state.</param>
    public static ulong IdOf(ReadOnlySpan<byte> bytes, int version) => Math.Max(1, Fnv.Add(Fnv.Hash64(bytes), (uint)version));

    public StartState? Find(ulong id) => _byId.GetValueOrDefault(id);

    /// <summary>Returns the state that was introduced last before a time, or else the first one; null if there is none.</summary>
    public StartState? At(long utcTicks)
    {
        var all = View();
        return all.LastOrDefault(state => state.SinceTicks <= utcTicks) ?? all.FirstOrDefault();
    }

    /// <summary>Records the start state of a new aggregate, and returns its id.</summary>
    public ulong Record(ReadOnlySpan<byte> bytes, int version, long utcTicks)
    {
        var id = IdOf(bytes, version);
        if (!_byId.ContainsKey(id) && HasRoomFor(bytes.Length))
            Add([new StartState(id, version, utcTicks, bytes.ToArray())]);
        return id;
    }

    /// <summary>Adds the states of a snapshot or of another shard. A known state keeps its bytes, and gets the earlier time.</summary>
    public void Add(IEnumerable<StartState> states)
    {
        foreach (var state in states)
        {
            if (Find(state.Id) is { } known)
            {
                _byId[state.Id] = known with { SinceTicks = Math.Min(known.SinceTicks, state.SinceTicks) };
            }
            else if (HasRoomFor(state.Bytes.Length))
            {
                _byId.Add(state.Id, state);
                _bytes += BytesPerState + state.Bytes.Length;
            }
        }
    }

    public void Clear()
    {
        _byId.Clear();
        _bytes = 0;
    }

    /// <summary>Copies the states, oldest first.</summary>
    public StartState[] View() => [.. _byId.Values.OrderBy(static state => (state.SinceTicks, state.Id))];

    private bool HasRoomFor(int length) => length <= MaxBytes - _bytes - BytesPerState;
}

/// <summary>An initial state with which aggregates have begun.</summary>
/// <param name="Id">See <see cref="StartStates.IdOf"/>. It stays when an upgrade converts the state.</param>
/// <param name="Version">The version under which it was recorded or converted.</param>
/// <param name="SinceTicks">The stamp at which the first of those aggregates began, which is close to the wall clock.</param>
/// <param name="Bytes">The serialized state; empty if an upgrade could not read it.</param>
internal sealed record StartState(ulong Id, int Version, long SinceTicks, byte[] Bytes);
