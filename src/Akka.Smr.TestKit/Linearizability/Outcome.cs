namespace Akka.Smr.TestKit.Linearizability;

/// <summary>The outcome of a call, as far as its client knows.</summary>
public enum Outcome : byte
{
    /// <summary>
    /// No result has arrived, and none may ever arrive. The call may have taken effect at any time after its invocation, or may still do
    /// so.
    /// </summary>
    Unknown,

    /// <summary>The call took effect, and the reply is known.</summary>
    Done,

    /// <summary>The call definitely has not taken effect and never will.</summary>
    Refused,
}
