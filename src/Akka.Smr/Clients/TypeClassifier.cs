using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>What the state machine does with messages of a type.</summary>
[ExtensionApi]
internal enum MessageKind : byte
{
    None = 0,
    Command = 1,
    Query = 2,
}

/// <summary>
/// Tells commands from queries by what the state machine has declared: the first declared type that a message's type is, derives
/// from or implements decides. By names, for the state machine may live where the proxy does not.
/// </summary>
internal sealed class TypeClassifier(IReadOnlyList<HandledType> handled)
{
    private const int MaxRememberedTypes = 4096;

    private readonly Dictionary<Type, MessageKind> _known = [];

    public IReadOnlyList<HandledType> Handled { get; } = handled;

    public MessageKind Classify(Type type)
    {
        if (_known.TryGetValue(type, out var handling))
            return handling;
        if (_known.Count >= MaxRememberedTypes)
            _known.Clear();
        return _known[type] = Decide(type);
    }

    private MessageKind Decide(Type type)
    {
        if (type == typeof(FeedCommand))
            return MessageKind.Command;
        var names = new HashSet<string>(StringComparer.Ordinal);
        for (var t = type; t is not null; t = t.BaseType)
            names.Add(HandledType.NameOf(t));
        foreach (var t in type.GetInterfaces())
            names.Add(HandledType.NameOf(t));

        foreach (var declared in Handled)
        {
            if (names.Contains(declared.TypeName))
                return declared.IsQuery ? MessageKind.Query : MessageKind.Command;
        }

        return MessageKind.None;
    }
}
