using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.Values.Outlines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Creates the questions that a leader puts to its members before it logs a decision: whether they handle each type of event, whether
/// they can read a kind of value or an initial state that is not in the log yet, and whether their state has a place for each value that no
/// logged state has had. <see cref="EventSupportCheck"/> answers them.
/// </summary>
internal sealed class EventSamples(Akka.Serialization.Serialization serialization)
{
    // The variants of paths are odd, and those of values are multiples of four.
    private const ulong InitialStateVariant = 2;

    private readonly Dictionary<Type, RequiredMessage> _byType = [];
    private readonly UsedPaths _paths = new();
    private readonly UsedValues _values = new(serialization);
    private byte[] _loggedInitialState = [];

    /// <summary>Returns the question about an event with a new kind of value; null for any other event.</summary>
    public RequiredMessage? ForNewValues(string id, Type type, (byte[] Body, object Event) read) =>
        _values.FindNew(read.Event.GetType(), read.Body) is not 0 and var variant
            ? new RequiredMessage(type, Encode(new EventSample(id, read.Event))) { Variant = variant }
            : null;

    /// <summary>Adds the questions about one type of event in a change that has its hashes.</summary>
    public void AddTo(
        List<RequiredMessage> required, AggregateChange change, Type type, (byte[] Body, object Event) read, bool hasNewValues)
    {
        // An event with a new kind of value has its own question. As the sample of its type, it would block all others.
        if (_byType.TryGetValue(type, out var sample))
            required.Add(sample);
        else if (!hasNewValues)
            required.Add(_byType[type] = new RequiredMessage(type, Encode(new EventSample(change.Id, read.Event))));

        // A question that exceeds the transport's limit would never be answered.
        var room = EventBytes.MaxPayloadBytes - read.Body.Length;
        if (HasNewInitialState(change) && change.StartState.Length <= room)
            Add(new EventSample(change.Id, read.Event) { StartState = change.StartState }, InitialStateVariant);
        if (change.Hashes.Outline.Length <= room && _paths.FindNew(change.Hashes, read.Body) is var (state, key))
            Add(new EventSample(change.Id, read.Event) { Outline = state.Outline, Doubts = state.Doubts }, key);

        void Add(EventSample question, ulong variant) => required.Add(new RequiredMessage(type, Encode(question)) { Variant = variant });
    }

    /// <summary>Records a change that is committed, whichever member has decided it.</summary>
    public void OnCommitted(AggregateChange change)
    {
        // A rebuild has a start state too, but it is not the aggregate's first decision.
        if (HasNewInitialState(change) && change.Sequence == change.Events.Count)
            _loggedInitialState = change.StartState.ToArray();
        for (var i = 0; i < change.Events.Count && _values.HasUnlogged; i++)
            _values.Add(EventCodec.BodyOf(change.Events[i]).Span);
        var count = change.Hashes.HasDoubts ? change.Events.Count : Math.Min(change.Events.Count, 1);
        for (var i = 0; i < count; i++)
            _paths.Add(change.Hashes, change.Hashes.HasDoubts ? EventCodec.BodyOf(change.Events[i]).Span : default);
    }

    private bool HasNewInitialState(AggregateChange change) =>
        change is { StartState.IsEmpty: false, Import: AggregateChange.ImportStage.None }
        && !change.StartState.Span.SequenceEqual(_loggedInitialState);

    private byte[] Encode(EventSample sample) => EntityMessages.EncodeDecided(serialization, sample);
}
