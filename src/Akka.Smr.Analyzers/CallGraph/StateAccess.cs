namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>Specifies what a handler is meant to do with the state that is its first parameter.</summary>
internal enum StateAccess
{
    /// <summary>The function has no such parameter, or may change it.</summary>
    None,

    /// <summary>A query handler, or an aggregate's command handler.</summary>
    Reads,

    /// <summary>An aggregate's event handler.</summary>
    Applies,

    /// <summary>A command handler that returns the next state.</summary>
    Replaces,
}
