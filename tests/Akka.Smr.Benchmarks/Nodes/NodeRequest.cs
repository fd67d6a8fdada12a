using Akka.Smr.Benchmarks.Load;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>What a node's process is asked on its input, a line of JSON each; each is answered by a line on its output.</summary>
internal enum Verb
{
    /// <summary>Answered by a <see cref="NodeStatus"/>.</summary>
    Status,

    /// <summary>Start <see cref="NodeRequest.Workload"/>, whatever ran before. Answered by true.</summary>
    Start,

    /// <summary>Stop the load. Answered by true.</summary>
    Stop,

    /// <summary>Answered by the <see cref="LoadSample"/> since the last one.</summary>
    Sample,

    /// <summary>Write one command to the target of <see cref="NodeRequest.Workload"/>, again until it succeeds. Answered by true, then.</summary>
    Write,

    /// <summary>
    /// Write to each slot of <see cref="NodeRequest.Workload"/>, all at once and again until each has answered. Answered by true, then.
    /// <see cref="NodeRequest.Member"/> is a node that was killed, if there is one.
    /// </summary>
    Reach,

    /// <summary>Answered by a <see cref="MemorySample"/>, after a full collection.</summary>
    Memory,

    /// <summary>Fill the slots of <see cref="NodeRequest.Workload"/>, with one command. Answered by whether that was done.</summary>
    Fill,

    /// <summary>Take a snapshot. Answered by true, at once.</summary>
    TakeSnapshot,

    /// <summary>Add <see cref="NodeRequest.Member"/> at <see cref="NodeRequest.Address"/> to the group. Answered by whether that was done.</summary>
    AddMember,

    /// <summary>Host <see cref="NodeRequest.Groups"/> further groups, with the same members. Answered by true, when each has done a command.</summary>
    Host,

    /// <summary>Split a region's only shard, or merge its two. Answered by true, when that is done.</summary>
    Reshape,
}

/// <inheritdoc cref="Verb"/>
internal sealed record NodeRequest(Verb Verb, Workload? Workload = null, string Member = "", string Address = "", int Groups = 0);

/// <summary>What is asked of a node's replica again and again.</summary>
internal sealed record NodeStatus(string Role, string? Leader, long Term, long Commit, long Applied, long Snapshot, bool IsHealthy)
{
    /// <summary>The role of who leads.</summary>
    public const string Leads = "Leader";

    public static NodeStatus Absent { get; } = new("Absent", null, 0, 0, 0, 0, false);

    /// <summary>What a node says that has no log to tell of.</summary>
    public static NodeStatus Of(string name, string? leader) => new(name == leader ? Leads : "Follower", leader, 0, 0, 0, 0, leader is not null);
}
