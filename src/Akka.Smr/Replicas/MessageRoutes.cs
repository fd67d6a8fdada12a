namespace Akka.Smr.Replicas;

/// <summary>
/// Finds the handler of a message by its exact type. Several handlers may share a type if they have conditions. The first one whose
/// condition holds gets the message.
/// </summary>
internal class MessageRoutes
{
    private readonly Dictionary<Type, Route[]> _routes = [];

    /// <summary>Registers a handler. Throws if it could miss messages of its type, or take those of another handler.</summary>
    public void On<T>(Action<T> handle, Func<T, bool>? when = null)
        where T : notnull
    {
        if (!typeof(T).IsSealed)
            throw new InvalidOperationException($"Messages are routed by their exact type, so {typeof(T)} must be sealed.");
        var earlier = _routes.GetValueOrDefault(typeof(T), []);
        if (earlier is [var first, ..] && (when is null || !first.HasCondition))
            throw new InvalidOperationException($"{typeof(T)} has several handlers, so each of them needs a condition.");
        _routes[typeof(T)] = [.. earlier, new Route<T>(handle, when)];
    }

    /// <summary>Passes a message to its handler. Returns false if it has none.</summary>
    public bool TryHandle(object message)
    {
        foreach (var route in _routes.GetValueOrDefault(message.GetType(), []))
        {
            if (route.TryHandle(message))
                return true;
        }

        return false;
    }

    private abstract class Route
    {
        public abstract bool HasCondition { get; }

        public abstract bool TryHandle(object message);
    }

    private sealed class Route<T>(Action<T> handle, Func<T, bool>? condition) : Route
    {
        public override bool HasCondition => condition is not null;

        public override bool TryHandle(object message)
        {
            if (condition?.Invoke((T)message) == false)
                return false;
            handle((T)message);
            return true;
        }
    }
}
