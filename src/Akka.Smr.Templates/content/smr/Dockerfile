# First run "dotnet publish SmrApp --os linux -o publish". That happens outside the image, so it uses your own package sources.
# For an image of another architecture than your machine's, add "--arch arm64" or "--arch x64".
# This image has time zones and ICU. The Alpine and chiseled images lack both, unless their tag ends in "-extra".
FROM mcr.microsoft.com/dotnet/aspnet:11.0
# A new volume takes its owner from this folder.
RUN install -d -o $APP_UID /data
WORKDIR /app
COPY publish .
USER $APP_UID
ENTRYPOINT ["dotnet", "SmrApp.dll"]
