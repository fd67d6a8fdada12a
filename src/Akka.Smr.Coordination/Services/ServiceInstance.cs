namespace Akka.Smr.Coordination.Services;

/// <summary>An instance of a service, as it is registered and returned by lookups.</summary>
public sealed record ServiceInstance
{
    /// <summary>The name of the service. Must not contain a slash.</summary>
    public required string Service { get; init; }

    /// <summary>
    /// Identifies the instance within the service. Must not contain a slash. A later registration with the same id replaces this one.
    /// </summary>
    public required string Id { get; init; }

    /// <summary>The address of the instance, in any format that its clients understand.</summary>
    public required string Address { get; init; }

    /// <summary>Tags by which lookups can filter.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>The instance's location, such as a data centre. If it is empty at registration, the node's zone is used.</summary>
    public string Zone { get; init; } = string.Empty;

    /// <summary>Additional information for clients.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = new Dictionary<string, string>();

    /// <summary>The instance's health. At registration, its initial health.</summary>
    public ServiceHealth Health { get; init; }

    /// <summary>A human-readable note about the instance's health.</summary>
    public string Note { get; init; } = string.Empty;

    /// <summary>
    /// The address of the actor system that registered the instance, and with which it is removed. Set by the registration.
    /// </summary>
    public string Node { get; init; } = string.Empty;
}
