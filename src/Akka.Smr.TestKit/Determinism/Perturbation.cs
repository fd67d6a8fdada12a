namespace Akka.Smr.TestKit.Determinism;

/// <summary>The variation to which a copy is subjected while it executes its commands.</summary>
internal enum Perturbation : byte
{
    /// <summary>No variation.</summary>
    None = 0,

    /// <summary>The current culture is different.</summary>
    OtherCulture = 1,

    /// <summary>After each command the state is saved and restored into a new instance, as after a restart.</summary>
    Restarts = 2,

    /// <summary>
    /// Each command is executed, undone by restoring the earlier state into the same instance, and executed again. A replica restores in
    /// this way when a command throws.
    /// </summary>
    Rollbacks = 3,
}
