namespace KeyValue.Launching;

/// <summary>The fields of a node's response to <c>GET /v1/status</c> that the launcher displays.</summary>
internal sealed record NodeStatus(string Role, string? Leader, long Term, long Commit, long Applied, bool Healthy, string? Fault);
