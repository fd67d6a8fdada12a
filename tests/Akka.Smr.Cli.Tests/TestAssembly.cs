using Xunit;

// Most tests run several nodes. More at once would only compete for processor time.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
