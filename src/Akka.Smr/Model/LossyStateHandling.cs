namespace Akka.Smr;

/// <summary>
/// Determines what a replica does with a state that differs from its own deserialized copy. The difference is always logged, and is
/// reported in <see cref="GroupStatus.SerializationLoss"/>.
/// </summary>
internal enum LossyStateHandling
{
    /// <summary>
    /// Like <see cref="Block"/>, with an exception for groups that version 1.0.0 bootstrapped. There, a difference in a private field or a
    /// comparer, or one that a bound serializer causes, may be intended and is treated as with <see cref="Warn"/>.
    /// </summary>
    Auto = 0,

    /// <summary>The state stays in memory. It is not passivated or handed over, and no snapshot is taken.</summary>
    Block = 1,

    /// <summary>The state is stored anyway, and loses the content when it is read. A message may lose a comparer.</summary>
    Warn = 2,
}
