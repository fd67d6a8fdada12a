namespace Akka.Smr.TestKit;

/// <summary>The ways in which a simulated write can fail.</summary>
public enum WriteFault
{
    /// <summary>The write fails, and nothing is written.</summary>
    Fails,

    /// <summary>The write is reported as failed although it is on the disk.</summary>
    FailsButLands,

    /// <summary>The write is reported as failed. The seed decides whether it takes effect never, immediately or later.</summary>
    Unknown,

    /// <summary>The store explicitly rejects the write, and nothing is written.</summary>
    Rejected,
}
