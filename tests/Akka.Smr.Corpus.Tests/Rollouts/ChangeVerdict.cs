namespace Akka.Smr.Corpus.Tests.Rollouts;

/// <summary>The outcome of a rolling deployment of a change, from best to worst.</summary>
public enum ChangeVerdict
{
    /// <summary>Every command is served, with the values of the plain functions.</summary>
    Works,

    /// <summary>A command is rejected while nodes of both builds run, and served afterwards.</summary>
    HeldBack,

    /// <summary>A request fails with an error that names its unreadable aggregate. A logged event may still stop a replica.</summary>
    Unreadable,

    /// <summary>A replica stops with a fault, or refuses to start.</summary>
    Stops,

    /// <summary>A request fails in another way, or has no outcome.</summary>
    Fails,

    /// <summary>A caller has received a wrong value without an error.</summary>
    Wrong,
}
