using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>The handlers in the order of their declaration: the first whose type a message is an instance of decides.</summary>
[ExtensionApi]
internal sealed class HandlerTable
{
    // Types can be constructed without end from the text of a hostile message, so the cache has a bound.
    private const int MostCached = 1024;

    private readonly List<Handler> _declared = [];
    private readonly Dictionary<Type, Handler> _byConcreteType = [];

    public HandlerTable()
    {
    }

    private HandlerTable(List<Handler> declared) => _declared = [.. declared.Select(handler => handler.Copy())];

    /// <summary>All declared message types.</summary>
    public IEnumerable<Type> MessageTypes => _declared.SelectMany(handler => handler.MessageTypes);

    /// <summary>The same handlers, to be looked up by another actor.</summary>
    public HandlerTable Copy() => new(_declared);

    /// <summary>What a proxy must know about them. It knows what every state machine handles.</summary>
    public IReadOnlyList<HandledType> Describe() =>
        [.. _declared.Where(handler => handler.Type != typeof(FeedCommand)).SelectMany(handler => handler.Describe())];

    public void Add(Handler handler)
    {
        if (_declared.Exists(other => other.Type == handler.Type))
            throw new InvalidOperationException($"{handler.Type} is declared twice: a type is either a command or a query, and has one handler.");
        _declared.Add(handler);
    }

    /// <summary>The handler of messages of this type, or null.</summary>
    public Handler? Find(Type concrete)
    {
        if (_byConcreteType.TryGetValue(concrete, out var known))
            return known;

        var found = _declared.Find(handler => handler.Type.IsAssignableFrom(concrete));
        if (found is not null && _byConcreteType.Count < MostCached)
            _byConcreteType.Add(concrete, found);
        return found;
    }
}
