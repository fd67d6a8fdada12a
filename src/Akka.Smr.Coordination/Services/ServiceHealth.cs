namespace Akka.Smr.Coordination.Services;

/// <summary>The health that a service instance reports, from best to worst.</summary>
public enum ServiceHealth
{
    /// <summary>The instance is healthy.</summary>
    Passing = 0,

    /// <summary>The instance works, but needs attention.</summary>
    Warning = 1,

    /// <summary>The instance is failing, or has not reported its health in time.</summary>
    Critical = 2,
}
