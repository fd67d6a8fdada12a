namespace Akka.Smr.StateMachines;

/// <summary>
/// Declares the version of a state machine class. A class without this attribute is version 1. A group switches to a new version once all
/// members can run it, and all members switch at the same log entry. Until then they run the old version. The switch cannot be undone.
/// </summary>
/// <param name="version">The version, starting at 1. Increment it whenever the behaviour of commands or the state changes.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class StateMachineVersionAttribute(int version) : Attribute
{
    /// <summary>The version.</summary>
    public int Version { get; } = version;

    /// <summary>
    /// The oldest version that this class also implements. Its handlers check <see cref="ApplyContext.Version"/> where the versions differ.
    /// Zero means that it implements only its own version. In that case <c>Upgrade</c> must name the previous class for as long as logs or
    /// snapshots of that version exist.
    /// </summary>
    public int Since { get; set; }
}
