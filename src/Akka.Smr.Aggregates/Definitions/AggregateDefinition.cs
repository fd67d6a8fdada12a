using System.Buffers;
using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>The declarations made by an aggregate's constructor. Read-only after the constructor has run.</summary>
internal sealed class AggregateDefinition(Type state, object? initial)
{
    private readonly List<EventHandling> _events = [Erasure.Event(), new EventHandling<AggregateRebuilt>(static _ => { })];
    private readonly Dictionary<Type, EventHandling> _byConcreteType = [];
    private readonly List<(Type Type, Func<object, IEnumerable<string>> Tags)> _tags = [];
    private bool _isClosed;
    private bool _hasTagOfUnion;

    /// <summary>The declared type of the state.</summary>
    public Type StateType => state;

    /// <summary>The state before the first event.</summary>
    public object? Initial => initial;

    /// <summary>The declared types of the state and the events, which an import contains.</summary>
    public IEnumerable<Type> ImportedTypes => _events.Select(static handling => handling.Type).Append(state);

    /// <summary>All types that are stored. Former events have no handlers, but stay in the log and the history.</summary>
    public HostedTypes Types => new(
        Handlers, [.. _events.Select(static handling => handling.Type), typeof(IFormerEvent)],
        Upgrade is null ? [state] : [state, Upgrade.OldState], Upgrade?.Before)
    {
        UnreachableHandlers = UnreachableHandlers,
    };

    /// <summary>Commands and queries.</summary>
    public HandlerTable Handlers { get; } = WithImportHandlers();

    /// <summary>Describes each handler of a command, query or event that never runs.</summary>
    public IEnumerable<string> UnreachableHandlers => Handlers.Unreachable.Concat(UnreachableEventHandlers);

    /// <summary>True if the handler of some event never runs.</summary>
    public bool HasUnreachableEventHandler { get; private set; }

    private IEnumerable<string> UnreachableEventHandlers => HandlerTable.FindUnreachable([.. _events.Select(static one => one.Type)]);

    /// <summary>The upgrade from the previous version; null for the first version and for one that needs no conversion.</summary>
    public StateUpgrade? Upgrade { get; private set; }

    /// <summary>Writes the canonical encoding of a state; null if none is declared.</summary>
    public Action<object?, IBufferWriter<byte>>? Digest { get; private set; }

    public void Declare(Handler handler)
    {
        ThrowIfClosed();
        Handlers.Add(handler);
    }

    public void Declare(EventHandling handling)
    {
        ThrowIfClosed();
        if (_events.Exists(other => other.Type == handling.Type))
            throw new InvalidOperationException($"{handling.Type} is declared twice: an event has one handler.");
        _events.Add(handling);
    }

    public void Declare(Type type, Func<object, IEnumerable<string>> tags)
    {
        ThrowIfClosed();
        _tags.Add((type, tags));
        _hasTagOfUnion |= UnionType.Of(type) is not null;
    }

    public void Declare(StateUpgrade upgrade)
    {
        ThrowIfClosed();
        if (Upgrade is not null)
            throw new InvalidOperationException("Upgrade is declared twice.");
        Upgrade = upgrade;
    }

    public void Declare(Action<object?, IBufferWriter<byte>> digest)
    {
        ThrowIfClosed();
        if (Digest is not null)
            throw new InvalidOperationException("Digest is declared twice.");
        Digest = digest;
    }

    public void Close()
    {
        _isClosed = true;
        HasUnreachableEventHandler = UnreachableEventHandlers.Any();
    }

    public static string NullDecision(object command) =>
        $"The handler of {command.GetType().Name} returned null. Return Persist, Reply or Refuse.";

    /// <summary>Returns true if a type has a command handler. Thread-safe.</summary>
    public bool IsCommand(Type type) => Handlers.Search(type) is { IsQuery: false };

    /// <summary>Returns true if an event has a handler. Thread-safe.</summary>
    public bool IsEvent(object @event) =>
        SearchHandling(@event.GetType()) is not null || SearchHandling(Unwrapped(@event).GetType()) is not null;

    /// <summary>Returns the value of a union for which no handler is declared, and any other event as it is. Thread-safe.</summary>
    public object Unwrapped(object @event) =>
        UnionType.FormsOf(@event).FirstOrDefault(form => SearchHandling(form.GetType()) is not null) ?? UnionType.FormsOf(@event).Last();

    /// <summary>Upcasts a stored event until its type has a handler, or cannot be upcast any further. Thread-safe.</summary>
    public object AsHandledEvent(object @event)
    {
        while (@event is IFormerEvent or IUnion && !IsEvent(@event)
            && (@event as IFormerEvent ?? Unwrapped(@event) as IFormerEvent)?.Today() is { } newer)
            @event = newer;
        return @event;
    }

    /// <summary>
    /// Upcasts the former events that only the handler of a base type takes, as far as a handler takes the result. Returns null if that
    /// changes no event.
    /// </summary>
    public object[]? UpcastInFamily(object[] events)
    {
        object[]? upcast = null;
        for (var i = 0; i < events.Length; i++)
        {
            if (events[i] is IFormerEvent former && NewestHandledFormOf(former) is { } newer)
                (upcast ??= [.. events])[i] = newer;
        }

        return upcast;
    }

    private object? NewestHandledFormOf(object @event)
    {
        object? handled = null;
        var isDirect = DirectHandlingOf(@event.GetType()) is not null;
        try
        {
            while (@event is IFormerEvent former && !HasOwnHandler(@event.GetType()) && former.Today() is { } newer)
            {
                @event = newer;

                // A form that needs no conversion to or from a union takes precedence.
                var isNewerDirect = DirectHandlingOf(newer.GetType()) is not null;
                handled = isNewerDirect || (!isDirect && IsEvent(newer)) ? newer : handled;
                isDirect |= isNewerDirect;
            }
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            // The event has a handler as it is. Its readers report the exception.
        }

        return handled;
    }

    private bool HasOwnHandler(Type type) => _events.Exists(handling => handling.Type == type);

    /// <summary>Returns the handler of an event. Throws <see cref="InvalidOperationException"/> if none is declared.</summary>
    public EventHandling HandlingOf(object @event)
    {
        if (_byConcreteType.TryGetValue(@event.GetType(), out var known))
            return known;
        var type = Unwrapped(@event).GetType();
        return _byConcreteType[type] = SearchHandling(type) ?? throw new InvalidOperationException(
            $"The event {type.Name} has no handler. Declare Event<{type.Name}>(...) in the constructor.");
    }

    /// <summary>Returns the more specific handler of an event that never runs; null if there is none.</summary>
    public EventHandling? UnreachableHandlingOf(object @event)
    {
        var first = HandlingOf(@event).Type;
        return _events.Find(later => later.Type != first && first.IsAssignableFrom(later.Type) && later.Type.IsInstanceOfType(@event));
    }

    private EventHandling? SearchHandling(Type type) => DirectHandlingOf(type) ?? HandlingOfUnionWith(type);

    private EventHandling? HandlingOfUnionWith(Type type) => _events.Find(handling => UnionType.IsCaseOf(handling.Type, type));

    private EventHandling? DirectHandlingOf(Type type)
    {
        foreach (var handling in _events)
        {
            if (handling.Type.IsAssignableFrom(type))
                return handling;
        }

        return null;
    }

    /// <summary>The distinct tags of an event, in declaration order.</summary>
    public IReadOnlyList<string> TagsOf(object @event)
    {
        if (@event is AggregateErased)
            return Erasure.Tags;
        if (@event is AggregateRebuilt)
            return [AggregateRebuilt.Tag];
        List<string>? tags = null;
        var mayConvert = _hasTagOfUnion || (_tags.Count > 0 && UnionType.Of(@event.GetType()) is not null);
        foreach (var (type, tagsOf) in _tags)
        {
            if (!type.IsInstanceOfType(@event) && !(mayConvert && UnionType.TryConvert(@event, type, out var form) && form is not null))
                continue;
            foreach (var tag in tagsOf(@event))
            {
                if (string.IsNullOrEmpty(tag))
                    throw new InvalidOperationException($"A tag of {@event.GetType().Name} is empty.");
                if (tags?.Contains(tag) != true)
                    (tags ??= []).Add(tag);
            }
        }

        return tags ?? (IReadOnlyList<string>)[];
    }

    /// <summary>
    /// Creates a table with the import messages, which the shard handles for every aggregate. They are listed here because regions learn
    /// the handled types from this table.
    /// </summary>
    private static HandlerTable WithImportHandlers()
    {
        var handlers = new HandlerTable();
        handlers.Add(new Handler<ImportEvents>(HandledByShard, isQuery: false));
        handlers.Add(new Handler<AdaptedImport>(HandledByShard, isQuery: false));
        handlers.Add(new Handler<ImportPart>(HandledByShard, isQuery: false));
        handlers.Add(new Handler<GetEndedImport>(HandledByShard, isQuery: true));
        handlers.Add(new Handler<InspectAggregate>(HandledByShard, isQuery: true));
        handlers.Add(Erasure.Command());

        // Only the replay of a logged command runs this handler, and such a shard had set nothing aside.
        handlers.Add(new Handler<ResolveSetAsideWork>(static _ => new Decision<object>().Reply(false), isQuery: false));

        // The same holds for this handler. Such a shard could not rebuild a state.
        handlers.Add(new Handler<RebuildAggregate>(
            static _ => new Decision<object>().Reply(new RebuildReply(RebuildStatus.ReplicatesCommands)), isQuery: false));
        return handlers;

        static object HandledByShard(object _) =>
            throw new InvalidOperationException("Import messages are handled by the shard, not by the aggregate.");
    }

    private void ThrowIfClosed()
    {
        if (_isClosed)
            throw new InvalidOperationException("Commands, events, queries and tags must be declared in the constructor.");
    }
}
