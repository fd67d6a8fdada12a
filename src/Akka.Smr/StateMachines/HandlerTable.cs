using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The handlers in declaration order. A message goes to the first handler whose type it is an instance of, or else to the first of a union
/// that has it as a case. A union without such a handler goes to that of its value.
/// </summary>
[ExtensionApi]
internal sealed class HandlerTable
{
    // A hostile message can name any number of constructed types, so the cache is bounded.
    private const int MaxCachedTypes = 1024;

    private readonly List<Handler> _declared = [];
    private readonly Dictionary<Type, Handler?> _byConcreteType = [];

    public HandlerTable()
    {
    }

    private HandlerTable(List<Handler> declared) => _declared = [.. declared.Select(handler => handler.Copy())];

    /// <summary>All declared message types.</summary>
    public IEnumerable<Type> MessageTypes => _declared.SelectMany(handler => handler.MessageTypes);

    public IEnumerable<SplitHandler> SplitHandlers => _declared.OfType<SplitHandler>();

    /// <summary>Describes each handler that never runs.</summary>
    public IEnumerable<string> Unreachable => FindUnreachable([.. _declared.Select(static handler => handler.Type)]);

    /// <summary>Describes each handler whose messages all go to an earlier one, given their types in declaration order.</summary>
    public static IEnumerable<string> FindUnreachable(IReadOnlyList<Type> declared) =>
        from later in declared.Index()
        let earlier = declared.Take(later.Index).FirstOrDefault(type => type.IsAssignableFrom(later.Item))
        where earlier is not null
        select $"The handler of {later.Item.Name} never runs, because that of {earlier.Name} is declared earlier and takes its messages. "
            + "Delete it, or declare it first. The latter needs a new [StateMachineVersion] if it changes the result of a logged entry.";

    /// <summary>Returns a copy of the table for lookups by another actor.</summary>
    public HandlerTable Copy() => new(_declared);

    /// <summary>Describes the handlers for proxies. Omits the built-in handler that every state machine has.</summary>
    public IReadOnlyList<HandledType> Describe() =>
    [
        .. _declared.Where(handler => handler.Type != typeof(FeedCommand)).SelectMany(handler => handler.Describe()),

        // A proxy takes the first match, so the cases follow all declared types.
        .. from handler in _declared
           from type in UnionType.CasesWithin(handler.Type)
           select new HandledType(HandledType.NameOf(type), handler.IsQuery),
    ];

    /// <summary>
    /// Like <see cref="Describe()"/>, and lists a type again if a user's binder writes it under another name. Proxies that run the code
    /// from before the type was moved know only that name.
    /// </summary>
    public IReadOnlyList<HandledType> Describe(Func<Type, string?> boundNameOf)
    {
        var bound = MessageTypes.Concat(MessageTypes.SelectMany(UnionType.CasesWithin)).ToLookup(HandledType.NameOf, boundNameOf);
        return
        [
            .. Describe().SelectMany(handled => bound[handled.TypeName].OfType<string>().Prepend(handled.TypeName).Distinct()
                .Select(name => handled with { TypeName = name })),
        ];
    }

    public void Add(Handler handler)
    {
        if (_declared.Exists(other => other.Type == handler.Type))
            throw new InvalidOperationException(
                $"{handler.Type} is declared twice: a type is either a command or a query, and has one handler.");
        _declared.Add(handler);
        _byConcreteType.Clear();
    }

    /// <summary>Returns the handler of a type, without regard to what a union holds; null for none. It is thread-safe.</summary>
    public Handler? Search(Type concrete) => _declared.Find(handler => handler.Type.IsAssignableFrom(concrete))
        ?? _declared.Find(handler => UnionType.IsCaseOf(handler.Type, concrete));

    /// <summary>Like <see cref="For"/>, but slower and thread-safe.</summary>
    public Handler? SearchFor(object message) => Search(message.GetType()) ?? OfValueIn(message, Search);

    /// <summary>Returns the handler of a message; null for none.</summary>
    /// <param name="message">The message.</param>
    /// <param name="converts">False before <see cref="Feature.UnionCases"/>.</param>
    public Handler? For(object message, bool converts = true)
    {
        var found = Find(message.GetType()) ?? OfValueIn(message, Find);
        return converts || found?.Type.IsInstanceOfType(message) == true ? found : null;
    }

    /// <summary>Like <see cref="Search"/>, with a cache.</summary>
    public Handler? Find(Type concrete)
    {
        if (_byConcreteType.TryGetValue(concrete, out var known))
            return known;

        var found = Search(concrete);
        if (_byConcreteType.Count < MaxCachedTypes)
            _byConcreteType.Add(concrete, found);
        return found;
    }

    private static Handler? OfValueIn(object union, Func<Type, Handler?> find) =>
        UnionType.FormsOf(union).Skip(1).Select(held => find(held.GetType())).FirstOrDefault(static found => found is not null);
}
