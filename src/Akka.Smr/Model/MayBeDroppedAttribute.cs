namespace Akka.Smr;

/// <summary>
/// Declares that a command or query is still right without this property, such as a hint for tracing. A replica with older code, which
/// lacks the property, then serves the request. Otherwise it rejects a request that fills the property as
/// <see cref="SmrRejection.NotYetHandled"/>; see the setting <c>strict-requests</c>.
/// </summary>
/// <remarks>
/// On the type of an effect's result, it declares that the result may be discarded if its aggregate has ended. Otherwise it is set aside.
/// For the answer to <c>Effects.Execute</c>, mark the type of the command. Its refusal may then be discarded too.
/// </remarks>
[AttributeUsage(
    AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter | AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class MayBeDroppedAttribute : Attribute;
