namespace Akka.Smr.Aggregates.Serialization;

/// <summary>What <see cref="PlanSerializer"/> is bound to. Each has a name of its own there.</summary>
internal interface IRegionMessage;
