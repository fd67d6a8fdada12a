using Akka.Smr.Aspire;
using Microsoft.Extensions.Configuration;

var builder = DistributedApplication.CreateBuilder(args);

builder.AddSmrCluster("tickets", "../Tickets", options =>
{
    options.FirstHttpPort = 5001;
    options.DataFolder = "artifacts";

    // Accepts arguments such as --Cluster:Nodes=5.
    builder.Configuration.Bind("Cluster", options);
});

builder.Build().Run();
