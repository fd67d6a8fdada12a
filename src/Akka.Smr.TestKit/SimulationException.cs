namespace Akka.Smr.TestKit;

/// <summary>Thrown when a simulated run fails. The message names the seed and the step, so that the run can be reproduced.</summary>
public sealed class SimulationException : Exception
{
    /// <summary>Creates the exception with a message and, if known, a cause.</summary>
    public SimulationException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }

    /// <summary>The trace up to the failure, if available.</summary>
    public SimulationTrace? Trace { get; init; }
}
