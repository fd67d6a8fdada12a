using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Rebuilds;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Keeps the events of a tested aggregate as a history does, and rebuilds its state from them.</summary>
internal sealed class TestHistory(string id, Akka.Serialization.Serialization serialization)
{
    private readonly List<HistoryRow> _rows = [];

    public void Add(byte[] body, DateTimeOffset at) => _rows.Add(new HistoryRow(_rows.Count + 1, at.UtcTicks, body));

    public void AddPublished(ReadOnlyMemory<byte> payload)
    {
        var happened = EventCodec.Read(payload[UserPayload.HeadOf(payload.Span).Length..], serialization: null);
        if (happened.IsLast)
            _rows.Clear();
        else
            Add(((SerializedEvent)happened.Event).Body, happened.At);
    }

    /// <summary>Throws <see cref="InvalidOperationException"/> unless the events give the aggregate's state.</summary>
    public void Verify(ShardActor machine)
    {
        var (replay, state) = (new EventReplay(machine.Shard, serialization), machine.StateOf(id));
        var replayed = replay.Continue(id, replay.Initial, _rows);
        if (replayed.Failure is { } failure)
            throw new InvalidOperationException($"The state cannot be rebuilt from the events. {failure.Detail}", failure.Cause);
        if (machine.Shard.Hasher.IsChanged(replayed.State, state))
        {
            throw new InvalidOperationException(
                $"The events give the state {DisplayJson.Of(replayed.State)} when they are applied again, but the aggregate has "
                + $"{DisplayJson.Of(state)}. An event handler must use only the state and the event, and no field or service.");
        }
    }
}
