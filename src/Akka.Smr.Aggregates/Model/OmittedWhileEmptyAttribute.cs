namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// Marks a plan property that was added in a later version. It is serialized only when it is not empty. Replicas of different versions then
/// write the same bytes for the data that all of them know, and are not reported as diverged.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OmittedWhileEmptyAttribute : Attribute;
