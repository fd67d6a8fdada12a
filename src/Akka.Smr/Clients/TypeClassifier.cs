using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Clients;

/// <summary>The way in which the state machine handles a message type: as a command, as a query, or not at all.</summary>
[ExtensionApi]
internal enum MessageKind : byte
{
    None = 0,
    Command = 1,
    Query = 2,
}

/// <summary>
/// Classifies messages as commands or queries by the state machine's declarations. The first declared type that the message's type equals,
/// derives from or implements decides. Types are compared by name, because the state machine may run on another node than the proxy.
/// </summary>
/// <param name="handled">The state machine's declarations.</param>
/// <param name="boundNameOf">Returns a second name of a type, under which a user's binder writes it.</param>
internal sealed class TypeClassifier(IReadOnlyList<HandledType> handled, Func<Type, string?>? boundNameOf = null)
{
    private const int MaxRememberedTypes = 4096;

    private readonly Dictionary<Type, MessageKind> _known = [];

    public IReadOnlyList<HandledType> Handled { get; } = handled;

    /// <summary>Classifies a message. A union without a handler has the kind of its value.</summary>
    public MessageKind KindOf(object message) => Classify(message.GetType()) is not MessageKind.None and var kind
        ? kind
        : UnionType.FormsOf(message).Select(form => Classify(form.GetType())).FirstOrDefault(static one => one != MessageKind.None);

    public MessageKind Classify(Type type)
    {
        if (_known.TryGetValue(type, out var kind))
            return kind;
        if (_known.Count >= MaxRememberedTypes)
            _known.Clear();
        return _known[type] = Decide(type);
    }

    private MessageKind Decide(Type type)
    {
        if (type == typeof(FeedCommand))
            return MessageKind.Command;
        if (type == typeof(SmrKeyLookup) || type == typeof(CountCalls))
            return MessageKind.Query;

        // The name of a generic type has the assembly versions of its arguments, which differ during a deployment.
        var names = TypeHierarchy.Of(type).Concat(type.GetInterfaces())
            .SelectMany(one => new[] { UserTypeNames.WithoutVersions(HandledType.NameOf(one)), boundNameOf?.Invoke(one) })
            .ToHashSet(StringComparer.Ordinal);
        foreach (var declared in Handled)
        {
            if (names.Contains(UserTypeNames.WithoutVersions(declared.TypeName)))
                return declared.IsQuery ? MessageKind.Query : MessageKind.Command;
        }

        return MessageKind.None;
    }
}
