namespace Akka.Smr.StateMachines.Schema;

/// <summary>A difference between recorded and current types that is not safe to deploy.</summary>
/// <param name="Subject">The type, member or table that has changed. A user accepts the change by this name.</param>
/// <param name="Message">States the change and its remedy.</param>
internal sealed record TypeChange(string Subject, string Message)
{
    /// <summary>The root whose objects may contain the changed type; null for a change of versions or tables.</summary>
    public StoredRoot? Root { get; init; }

    /// <summary>The recorded type, if its stored objects would be misread or cannot be read; otherwise null.</summary>
    public TypeShape? Broken { get; init; }

    /// <summary>True if every object in the root's role has the <see cref="Broken"/> type.</summary>
    public bool AffectsAll { get; init; }

    /// <summary>True if the code no longer declares the root itself, or has only removed one of its cases.</summary>
    public bool IsRemoval { get; init; }
}
