using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>The target that receives a request's result. It is completed exactly once.</summary>
[ExtensionApi]
internal abstract class RequestCompletion
{
    /// <summary>The expected reply type; null if any type is accepted.</summary>
    public virtual Type? Expected => null;

    /// <summary>False if the result is discarded, because the message had no sender.</summary>
    public virtual bool HasCaller => true;

    public abstract void Answer(in SmrResult<object?> result);
}
