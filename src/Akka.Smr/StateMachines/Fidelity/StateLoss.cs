using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>A difference between an object and its deserialized copy.</summary>
/// <param name="Description">A sentence that names the type and the member. It contains no values, which may be personal data.</param>
/// <param name="Remedy">The sentences that say how to avoid the loss.</param>
/// <param name="IsPrivate">True if only private fields or comparers differ, so that the difference may be harmless.</param>
[ExtensionApi]
internal sealed record StateLoss(string Description, string Remedy, bool IsPrivate)
{
    /// <summary>The description, followed by the remedy.</summary>
    public string Message => $"{Description} {Remedy}";
}
