using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>Who waits for a request's outcome. It is told exactly once.</summary>
[ExtensionApi]
internal abstract class RequestCompletion
{
    /// <summary>The type of the reply that it asked for; null if it takes whatever comes.</summary>
    public virtual Type? Expected => null;

    public abstract void Answer(in SmrResult<object?> result);
}
