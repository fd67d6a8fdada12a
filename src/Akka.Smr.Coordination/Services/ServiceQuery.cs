namespace Akka.Smr.Coordination.Services;

/// <summary>A filter for the instances of a service.</summary>
public sealed record ServiceQuery
{
    /// <summary>Selects only instances with this tag; null for all.</summary>
    public string? Tag { get; init; }

    /// <summary>Selects only instances whose health is no worse than this. The default selects all.</summary>
    public ServiceHealth Worst { get; init; } = ServiceHealth.Critical;
}
