using Akka.Smr.Runtime;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines;

/// <summary>A state machine's handler for messages of one type.</summary>
[ExtensionApi]
internal abstract class Handler(Type type, bool isQuery)
{
    public Type Type { get; } = type;

    public bool IsQuery { get; } = isQuery;

    /// <summary>The handled type, and the types that its messages may wrap.</summary>
    public virtual IEnumerable<Type> MessageTypes => [Type];

    /// <summary>True if proxies are not told of the type, so that no caller can send it.</summary>
    protected virtual bool IsHidden => false;

    /// <summary>The handlers of the wrapped messages, by which proxies classify them; null for none.</summary>
    protected virtual HandlerTable? Wrapped => null;

    public abstract object? Run(object message);

    /// <summary>
    /// Returns the reason why a message cannot be run, or null if it can. The result depends only on the message's types.
    /// </summary>
    public virtual string? ValidationError(object message) => null;

    /// <summary>Returns true if a message of this handler needs <see cref="Feature.UnionCases"/>.</summary>
    public virtual bool Converts(object message) => !Type.IsInstanceOfType(message);

    /// <summary>Describes the handled type, and the types that its messages may wrap, for proxies.</summary>
    public IEnumerable<HandledType> Describe() =>
        IsHidden ? [] : [new HandledType(HandledType.NameOf(Type), IsQuery), .. Wrapped?.Describe() ?? []];

    /// <summary>Returns a copy for use by another actor, which calls only <see cref="ValidationError"/>.</summary>
    public virtual Handler Copy() => this;
}

/// <inheritdoc />
[ExtensionApi]
internal sealed class Handler<T>(Func<T, object?> run, bool isQuery) : Handler(typeof(T), isQuery)
{
    public override object? Run(object message) => run(UnionType.Cast<T>(message));
}
