namespace Akka.Smr.Persistence.Protos;

/// <content>The rule that the journal and its clients share.</content>
internal sealed partial class ReadPage
{
    /// <summary>Returns true if the range may have events of a region's history.</summary>
    public bool Concerns(string region) => Listing != Listing.Stream || Name.StartsWith($"{region}|", StringComparison.Ordinal);
}
