namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// On a member of a plan that came later than others: it is written only when it has something in it. So members of several versions write the same bytes for
/// what all of them know, and are not taken for replicas that differ.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OmittedWhileEmptyAttribute : Attribute;
