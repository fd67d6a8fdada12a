using Akka.Smr.Runtime;
using Akka.Smr.Values.Losses;

// The namespace must not change: a handler can catch this exception, and store it or reply with it.
namespace Akka.Smr.Fidelity;

/// <summary>The serialized form of a state or message lacks some of its content, and therefore must not replace it.</summary>
[ExtensionApi]
internal sealed class LossyStateException(StateLoss loss) : InvalidOperationException(loss.Message)
{
    public StateLoss Loss { get; } = loss;
}
