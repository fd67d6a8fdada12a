using Akka.Smr.Values.Types;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>Applies events of one type to the state of the current aggregate.</summary>
internal abstract class EventHandling(Type type)
{
    public Type Type { get; } = type;

    public abstract void Apply(object @event);
}

/// <inheritdoc />
internal sealed class EventHandling<T>(Action<T> apply) : EventHandling(typeof(T))
{
    public override void Apply(object @event) => apply(UnionType.Cast<T>(@event));
}
