using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>A state machine's handler for messages of one type.</summary>
[ExtensionApi]
internal abstract class Handler(Type type, bool isQuery)
{
    public Type Type { get; } = type;

    public bool IsQuery { get; } = isQuery;

    /// <summary>The handled type, and the types that its messages may wrap.</summary>
    public virtual IEnumerable<Type> MessageTypes => [Type];

    public abstract object? Run(object message);

    /// <summary>
    /// Returns the reason why a message cannot be run, or null if it can. The result depends only on the message's types.
    /// </summary>
    public virtual string? ValidationError(object message) => null;

    /// <summary>Describes the handled type, and the types that its messages may wrap, for proxies.</summary>
    public virtual IEnumerable<HandledType> Describe() => [new HandledType(HandledType.NameOf(Type), IsQuery)];

    /// <summary>Returns a copy for use by another actor, which calls only <see cref="ValidationError"/>.</summary>
    public virtual Handler Copy() => this;
}

/// <inheritdoc />
[ExtensionApi]
internal sealed class Handler<T>(Func<T, object?> run, bool isQuery) : Handler(typeof(T), isQuery)
{
    public override object? Run(object message) => run((T)message);
}
