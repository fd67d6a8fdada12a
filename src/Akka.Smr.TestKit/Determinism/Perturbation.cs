namespace Akka.Smr.TestKit.Determinism;

/// <summary>What a copy is put through while it does its commands.</summary>
internal enum Perturbation : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Another culture is the current one.</summary>
    OtherCulture = 1,

    /// <summary>After each command the state is saved, and a new machine goes on with it, as after a restart.</summary>
    Restarts = 2,

    /// <summary>Each command is done, undone by restoring the state from before into the same machine, and done again, as when one throws.</summary>
    Rollbacks = 3,
}
