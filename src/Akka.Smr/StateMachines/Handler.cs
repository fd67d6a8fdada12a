using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>What a state machine does with messages of one type.</summary>
[ExtensionApi]
internal abstract class Handler(Type type, bool isQuery)
{
    public Type Type { get; } = type;

    public bool IsQuery { get; } = isQuery;

    /// <summary>Its type, and the types that its messages may carry.</summary>
    public virtual IEnumerable<Type> MessageTypes => [Type];

    public abstract object? Run(object message);

    /// <summary>Why a message of the type can't be run, in a sentence; null if it can. It depends on the message's own types alone.</summary>
    public virtual string? ObjectionTo(object message) => null;

    /// <summary>What a proxy must know: its type, and the types that messages of it may carry.</summary>
    public virtual IEnumerable<HandledType> Describe() => [new HandledType(HandledType.NameOf(Type), IsQuery)];

    /// <summary>The same for another actor, which uses nothing of it but <see cref="ObjectionTo"/>.</summary>
    public virtual Handler Copy() => this;
}

/// <inheritdoc />
[ExtensionApi]
internal sealed class Handler<T>(Func<T, object?> run, bool isQuery) : Handler(typeof(T), isQuery)
{
    public override object? Run(object message) => run((T)message);
}
