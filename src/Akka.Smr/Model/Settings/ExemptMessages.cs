namespace Akka.Smr.Model.Settings;

/// <summary>
/// A package's own commands and replies that cannot be divided. Neither <c>max-command-bytes</c> nor <c>max-pending-bytes</c> refuses them.
/// </summary>
/// <param name="Serializer">The id of their serializer.</param>
/// <param name="Manifests">Their manifests.</param>
internal sealed record ExemptMessages(int Serializer, IReadOnlyList<string> Manifests)
{
    /// <summary>The limit that applies instead, which follows from the node's frame size.</summary>
    public int MaxBytes { get; init; }

    /// <summary>Returns true if a payload of this type and size may be sent.</summary>
    public bool Allow((int Serializer, string Manifest)? type, int bytes) =>
        bytes <= MaxBytes && type?.Serializer == Serializer && Manifests.Contains(type.Value.Manifest);
}
