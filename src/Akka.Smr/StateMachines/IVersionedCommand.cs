using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>A command that version 1.1.0 may be unable to read, although a program written for that version can cause it.</summary>
[ExtensionApi]
internal interface IVersionedCommand
{
    /// <summary>True if every member and standby must be known to run version 1.2.0 or later, even one that is down.</summary>
    bool NeedsUpgradedReplicas { get; }
}
