namespace Akka.Smr.Model.Settings;

/// <summary>Recognizes a package's commands that change the permissions in its state.</summary>
/// <param name="Serializer">The id of their serializer.</param>
/// <param name="Matches">Decides from a command's manifest and its serializer's output.</param>
internal sealed record AccessChangeFilter(int Serializer, Func<string, ReadOnlyMemory<byte>, bool> Matches);
